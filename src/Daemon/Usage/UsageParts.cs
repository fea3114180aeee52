using Orchestrator.Daemon.Membership;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Usage.History;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Worker;

namespace Orchestrator.Daemon.Usage;

/// <summary>Puts the samples of the last hour and the history of the last week together.</summary>
internal sealed class UsageParts(
    WorkerHost worker, ProxySupervisor proxy, NodeMembership membership, string dataRoot, LoopServices services)
{
    internal ServiceUsageMetrics Start(ApiRouter router, Action<string, Func<CancellationToken, Task>> startLoop)
    {
        var counters = new UsageCounterReader(worker.ReadTaskCounters, dataRoot);
        var sampler = new UsageSampler(() => membership.Node is not null, counters.Read, services.Time);
        startLoop("usage", token => sampler.RunAsync(services.Log, token));
        new UsageApi(membership, sampler, services.Time).Map(router);

        var history = new HistoryStore(dataRoot);
        var recorder = new HistoryRecorder(history, membership, new(sampler, worker.Incidents, proxy), services.Time);
        startLoop("history", token => recorder.RunAsync(services.Log, token));
        new UsageHistoryApi(membership, history, services.Time).Map(router);
        return new(sampler, worker.ListMeasuredServices);
    }
}
