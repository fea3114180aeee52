using Orchestrator.Shared.Metrics;

namespace Orchestrator.Worker.Images;

/// <summary>The metrics of this host's image operations since the daemon started.</summary>
internal sealed class ImageMetrics(TimeProvider time)
{
    internal const string Pull = "pull", Push = "push", Load = "load", Import = "import", Commit = "commit", Delete = "delete";

    internal ActionHistograms Actions { get; } = new(time, Pull, Push, Load, Import, Commit, Delete);
    internal Counter Builds { get; } = new();
    internal Counter BuildsFailed { get; } = new();

    internal async Task<T> BuildAsync<T>(Func<Task<T>> work)
    {
        Builds.Add();
        try
        {
            return await work();
        }
        catch
        {
            BuildsFailed.Add();
            throw;
        }
    }
}
