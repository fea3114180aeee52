using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Routes.Dispatch;

/// <summary>The loop that takes the samples of failing requests from the heartbeats, and keeps the services' findings up to date.</summary>
internal sealed class RequestMonitor(LeaderContext leader)
{
    private const int MaxReasonLength = 200;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>A dropped sample only delays a finding.</summary>
    private readonly Mailbox<RequestSample> samples = new(1 << 14, OverflowPolicy.DropNewest);
    private readonly LeaderLoop loop = new("failing requests", StateParts.None, leader);

    internal RequestErrors Errors { get; } = new();

    internal void Add(HeartbeatRequest heartbeat)
    {
        foreach (var sample in heartbeat.Requests ?? [])
        {
            if (sample is { Errors: >= 0, ClientTimeouts: >= 0 and <= int.MaxValue, Requests: <= int.MaxValue }
                && !(sample.Reason?.Length > MaxReasonLength) && sample.Errors <= sample.Requests)
                samples.TrySend(sample);
            loop.Wakeup.Set();
        }
    }

    internal Task RunAsync(CancellationToken stop)
    {
        Dictionary<ServiceId, RequestWindow>? windows = null;
        return loop.RunAsync((state, now) =>
        {
            // One pass for each term, because the findings of the last leader have to end too.
            windows ??= state.Services.Values.Where(service => service.FailingRequests is not null)
                .ToDictionary(service => service.Id, _ => new RequestWindow(now));
            while (samples.Reader.TryRead(out var sample))
            {
                windows.TryAdd(sample.ServiceId, new(now));
                windows[sample.ServiceId].Add(sample, now);
            }

            Errors.Set(windows.Where(entry => state.Services.GetValueOrDefault(entry.Key)?.FailingRequests is { AffectsMost: true })
                .ToDictionary(entry => entry.Key, entry => entry.Value.MostlyFailedAt));
            return new([.. Judge(state, windows, now)], windows.Count > 0 ? now + Interval : null);
        }, stop);
    }

    private static IEnumerable<Command> Judge(ClusterState state, Dictionary<ServiceId, RequestWindow> windows, DateTimeOffset now)
    {
        foreach (var (id, window) in windows.OrderBy(entry => entry.Key).ToList())
        {
            var service = state.Services.GetValueOrDefault(id);
            var isJudged = service is not null && IsMeantToServe(state, service);
            var found = isJudged ? window.Judge(service!.FailingRequests, now) : null;
            if (found != service?.FailingRequests)
                yield return new SetFailingRequests(id, found) { At = now };
            else if (!isJudged || window.IsEmpty(now))
                windows.Remove(id);
        }
    }

    private static bool IsMeantToServe(ClusterState state, Service service) =>
        state.RouteIndex.ByService.GetValueOrDefault(service.Id) is { IsStopped: false } routed
        && !ServedRoutes.IsInMaintenance(state, routed)
        && (service.Spec.Mode.IsGlobal || routed.Autoscale is not null || ReplicaCount.For(service) > 0);
}
