using System.Runtime.CompilerServices;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>A worker's connection to the leader: it tries one manager after the other until one has a session for it.</summary>
/// <param name="address">The worker's own address.</param>
internal sealed class AgentLink(SimulatedRpc calls, int address, IReadOnlyList<SimulatedManager> managers, Oracle oracle) : IDispatcher
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private int current;

    private SimulatedManager Manager => managers[current % managers.Count];

    public async IAsyncEnumerable<Assignments> SessionAsync(SessionRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        var manager = Manager;
        await using var messages = calls
            .StreamAsync(
                address, manager, (host, end) => host.Dispatcher.SessionAsync(request, end), instance =>
                    oracle.Assigned(manager, instance), stop)
            .GetAsyncEnumerator(stop);
        while (true)
        {
            try
            {
                if (!await messages.MoveNextAsync())
                    yield break;
            }
            catch (RpcException failure)
            {
                oracle.Record($"{request.NodeId} has no session with {manager.Node}: {failure.Message}");
                current++;
                throw;
            }

            yield return messages.Current;
        }
    }

    public Task<HeartbeatReply> HeartbeatAsync(HeartbeatRequest request, CancellationToken stop) =>
        calls.CallAsync(address, Manager, (host, end) => host.Dispatcher.HeartbeatAsync(request, end), Timeout, stop);

    public Task<TaskStatusReply> ReportAsync(TaskStatusReport report, CancellationToken stop) =>
        calls.CallAsync(address, Manager, (host, end) => host.Dispatcher.ReportAsync(report, end), Timeout, stop);

    public Task<FindNetworkReply> FindNetworkAsync(FindNetworkRequest request, CancellationToken stop) =>
        calls.CallAsync(address, Manager, (host, end) => host.Dispatcher.FindNetworkAsync(request, end), Timeout, stop);

    public Task<AttachReply> AttachAsync(AttachRequest request, CancellationToken stop) =>
        calls.CallAsync(address, Manager, (host, end) => host.Dispatcher.AttachAsync(request, end), Timeout, stop);
}
