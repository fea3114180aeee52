using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// A client that reads an object, changes it under its version, and retries under the same request id until the outcome is known.
/// </summary>
/// <param name="services">Also creates, scales, changes and removes services.</param>
internal sealed class SimulatedClient(
    int address, bool services, SimulatedRpc calls, SimulatedNetwork network, IReadOnlyList<SimulatedManager> managers, Oracle oracle,
    AcknowledgedIndex acknowledged, SeededRandom random)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private int made;
    private int current;

    /// <summary>No new work; what is under way is brought to its end.</summary>
    internal bool Resting { get; set; }

    internal bool IsIdle { get; private set; } = true;

    internal async Task RunAsync()
    {
        while (true)
        {
            await network.WaitAsync(TimeSpan.FromMilliseconds(5 + random.Below(250)));
            if (Resting)
                continue;
            IsIdle = false;
            if (await ReadAsync() is { Swarm: not null } state && Choose(state) is { } command)
                await WriteAsync(command);
            IsIdle = true;
        }
    }

    /// <summary>Retries until the outcome is known; a healed cluster responds in the end.</summary>
    internal async Task<Outcome> WriteAsync(Command command)
    {
        var floor = acknowledged.Highest;
        while (true)
        {
            try
            {
                var outcome = await calls.CallAsync(
                    address, Manager, (host, stop) => host.Cluster.ProposeAsync(command, stop), Timeout, CancellationToken.None);
                oracle.Responded(command.RequestId!, outcome, floor);
                acknowledged.Saw(outcome.Index);
                return outcome;
            }
            catch (RpcException)
            {
                current++;
                await network.WaitAsync(TimeSpan.FromMilliseconds(10 + random.Below(200)));
            }
        }
    }

    internal string NextRequest() => $"c{address}-{++made}";

    private SimulatedManager Manager => managers[current % managers.Count];

    private async Task<ClusterState?> ReadAsync()
    {
        var floor = acknowledged.Highest;
        try
        {
            var state = await calls.CallAsync(address, managers[random.Below(managers.Count)], ReadAsync, Timeout, CancellationToken.None);
            oracle.Read(state.Index, floor);
            acknowledged.Saw(state.Index);
            return state;
        }
        catch (RpcException)
        {
            return null;
        }
    }

    private static async Task<ClusterState> ReadAsync(ManagerHost host, CancellationToken stop)
    {
        await host.Raft.ReadIndexAsync(stop);
        return host.Cluster.Current;
    }

    private Command? Choose(ClusterState state)
    {
        var id = NextRequest();
        var at = network.Now;
        if (services && random.Chance(30))
            return Chore(state, id, at);
        switch (random.Below(10))
        {
            case 0:
                return new CreateSecret(id, new() { Name = "own-" + id, Data = [1] }) { At = at, RequestId = id };
            case 1 when state.Secrets.Values.FirstOrDefault(s => s.Spec.Name.StartsWith("own-", StringComparison.Ordinal)) is { } own:
                return new RemoveSecret(own.Id) { At = at, RequestId = id };
            case 2 or 3 when state.Nodes.Count > 0:
                var node = state.Nodes.Values.ElementAt(random.Below(state.Nodes.Count));
                return new UpdateNode(node.Id, node.Version.Index, node.Spec with { Labels = Label(id) }) { At = at, RequestId = id };
            default:
                var secret = state.Secrets.Values.FirstOrDefault(s => s.Spec.Name == "register-" + random.Below(3));
                return secret is null
                    ? null
                    : new UpdateSecret(secret.Id, secret.Version.Index, secret.Spec with { Labels = Label(id) })
                    {
                        At = at, RequestId = id,
                    };
        }
    }

    private Command? Chore(ClusterState state, string id, DateTimeOffset at)
    {
        var all = state.Services.Values.Where(s => !s.PendingDelete).ToList();
        if (all.Count < 2 || (all.Count < 4 && random.Chance(20)))
            return new CreateService(
                new("svc" + id), RandomOperator.Service("svc-" + id, (ulong)random.Below(5))) { At = at, RequestId = id };
        var service = all[random.Below(all.Count)];
        return random.Below(10) switch
        {
            0 => new RemoveService(service.Id) { At = at, RequestId = id },
            < 4 => Update(s => s with { Mode = new() { Replicated = new() { Replicas = (ulong)random.Below(5) } } }),
            < 7 => Update(
                s => s with
                {
                    TaskTemplate = s.TaskTemplate with
                    {
                        ContainerSpec = s.TaskTemplate.ContainerSpec! with { Image = "web:" + random.Below(4) },
                    },
                }),
            _ => Update(s => s with { Labels = Label(id) }),
        };

        UpdateService Update(Func<ServiceSpec, ServiceSpec> change) =>
            new(service.Id, service.Version.Index, change(service.Spec)) { At = at, RequestId = id };
    }

    private static Dictionary<string, string> Label(string by) => new(StringComparer.Ordinal) { ["by"] = by };
}

/// <summary>The highest index that was acknowledged to any client.</summary>
internal sealed class AcknowledgedIndex
{
    internal ulong Highest { get; private set; }

    internal void Saw(ulong index) => Highest = Math.Max(Highest, index);
}
