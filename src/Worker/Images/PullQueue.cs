using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Images;

/// <summary>Waits while nodes that come first get an image, so that the cluster pulls it from its registry once.</summary>
internal static class PullQueue
{
    /// <summary>The time that each node ahead gets. If the first one is slow, the second takes over, and the others wait on.</summary>
    internal static readonly TimeSpan WaitPerNode = TimeSpan.FromMinutes(2);

    internal const int MaxNodesAhead = 5;

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100), MaxInterval = TimeSpan.FromSeconds(2);

    /// <summary>Returns the nodes that have the image when it is this node's turn.</summary>
    /// <param name="found">The last result of <paramref name="locate"/>.</param>
    internal static async Task<ImageLocations> WaitAsync(
        ImageLocations found, Func<Task<ImageLocations>> locate, TimeProvider time, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        while (time.GetElapsedTime(began) is var waited && waited < WaitPerNode * Math.Min(found.Position, MaxNodesAhead))
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, MinInterval.Ticks, MaxInterval.Ticks)), time, stop);
            found = await locate();
        }

        return found;
    }
}
