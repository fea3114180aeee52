using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Engine.Api;

/// <summary><c>GET /events</c>: events of this engine and, on a manager, of the cluster.</summary>
internal sealed class EventApi(EngineDependencies parts)
{
    internal void Map(ApiRouter router) => router.Map("GET", "/events", Permission.ReadStack, WatchAsync);

    /// <summary>A deployer gets the events of the stacks that it sees, of their services and of their containers.</summary>
    private static bool Sees(ApiUser deployer, EventMessage message) => message.Type switch
    {
        "service" => deployer.SeesService(message.Actor.Id),
        "container" => deployer.SeesService(message.Actor.Attributes.GetValueOrDefault(TaskLabels.ServiceId, "")),
        "stack" => deployer.Sees(message.Actor.Id),
        _ => false,
    };

    private async Task WatchAsync(ApiRequest request)
    {
        var now = parts.Time.GetUtcNow();
        var since = request.Timestamp("since", now);
        var until = request.Timestamp("until", now);
        if (since > until)
            throw new ApiException(400, $"`since` ({since:O}) cannot be after `until` ({until:O})");
        var filter = new EventFilter(request.Filters(EventFilter.Known));
        bool Matches(EventMessage message) => filter.Matches(message) && (request.Deployer is not { } deployer || Sees(deployer, message));
        if (until <= now)
        {
            var past = await request.LinesAsync();
            foreach (var message in parts.Events.Past(since ?? DateTimeOffset.UnixEpoch))
            {
                if (message.TimeNano <= ApiTimes.UnixNanoseconds(until.Value) && Matches(message))
                    await past.WriteAsync(message, request.Stop);
            }

            return;
        }

        using var end = until is { } last ? new CancellationTokenSource((last - now).Clamp(), parts.Time) : new CancellationTokenSource();
        using var both = CancellationTokenSource.CreateLinkedTokenSource(end.Token, request.Stop);
        var events = parts.Events.Watch(since, both.Token); // subscribed before the response begins, so that the client misses no event
        var lines = await request.LinesAsync();
        try
        {
            await foreach (EventMessage message in events)
            {
                // Dropped events may have matched any filter.
                if (Matches(message) || message.Action == EventMessage.DroppedAction)
                    await lines.WriteAsync(message, request.Stop);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested && !request.Stop.IsCancellationRequested)
        {
            // The time given by 'until' has come.
        }
    }
}
