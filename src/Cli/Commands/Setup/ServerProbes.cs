using System.Net;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Setup;

/// <summary>Tries the ways between the servers: before the plan, before the servers join, and in the finished cluster.</summary>
internal static class ServerProbes
{
    private const int MaxAttempts = 4;

    /// <summary>An ssh server drops connections while more than ten have not logged in.</summary>
    private const int MaxConcurrentProbes = 6;

    /// <summary>New nodes need some seconds to learn of each other's tunnels.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(3);

    /// <summary>Lets each new server look for the first server at that server's private addresses, and the first server for each.</summary>
    internal static async Task<SetupState> IdentifyAsync(SetupState state, ServerLogins logins, CancellationToken stop)
    {
        if (state.First is not { } first)
            return state;
        List<Server> probed = [];
        foreach (var batch in state.Servers.Chunk(MaxConcurrentProbes))
        {
            probed.AddRange(await Task.WhenAll(batch.Select(async server =>
            {
                var others = server == first ? state.NewServers.Where(other => other != first) : server.IsNew ? [first] : [];
                var calls = others.SelectMany(other => other.PrivateAddresses.Where(address => server.Facts.Find(address) is null)
                    .Select(address => $"identify {address} {other.Facts.SshPort}"));
                var lines = await RunAsync(logins.HostOf(server), [.. calls], stop);
                return server with { Probes = [.. lines["probe"].Select(ParseProbe).OfType<AddressProbe>()] };
            })));
        }

        return state with { Servers = probed };
    }

    /// <summary>Tries the cluster port in both directions between each new server and every other node.</summary>
    /// <exception cref="CommandException">A firewall is in the way.</exception>
    internal static async Task CheckClusterPortAsync(SetupPlan plan, ServerLogins logins, CancellationToken stop)
    {
        var failures = await Task.WhenAll(plan.State.Servers.Select(async server =>
        {
            var peers = plan.Peers.Where(peer => peer.Name != server.Name
                && (peer.Node is not { } node || (server.IsNew && node.Status.State == NodeState.Ready && !SetupPlan.IsBehindNat(node))))
                .ToList();
            var lines = await RunAsync(logins.HostOf(server), [.. peers.Select(peer => $"connect {peer.Address} {peer.Port}")], stop);
            return peers.Where(peer => lines["blocked"].Contains(peer.Address.ToString()))
                .Select(peer => $"{server.Name} cannot connect to {peer.Name} at {AddressText.WithPort($"{peer.Address}", peer.Port)}");
        }));
        ThrowIfAny(plan, [.. failures.SelectMany(lines => lines)]);
    }

    /// <summary>Lets the nodes try their tunnels, which no host can do before it has joined.</summary>
    /// <param name="nodes">The ids of the nodes whose paths count.</param>
    /// <exception cref="CommandException">A path does not work.</exception>
    internal static async Task CheckTunnelsAsync(Invocation call, SetupPlan plan, IEnumerable<string> nodes, CancellationToken stop)
    {
        var path = "/orch/network/check?" + string.Join('&', nodes.Select(node => $"node={Uri.EscapeDataString(node)}"));

        // A node that is down is a problem of the cluster, and no sign of a firewall.
        var down = (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Where(node => node.Status.State != NodeState.Ready)
            .Select(node => node.Description?.Hostname).ToHashSet(StringComparer.Ordinal);
        for (var attempt = 1; ; attempt++)
        {
            NetworkCheckReport report;
            try
            {
                report = await Networks.TraceCommand.PostAsync<NetworkCheckReport>(call, path, stop);
            }
            catch (EngineException refused)
            {
                await call.WarnAsync([$"WARNING: the tunnels between the nodes were not tested: {refused.Message}"]);
                return;
            }

            var failed = report.Paths.Where(p => !down.Contains(p.From) && !down.Contains(p.To))
                .Where(p => p.ClusterPort == TraceStatus.Failed || p.Tunnel == TraceStatus.Failed).ToList();
            if (failed.Count == 0)
            {
                await call.WarnAsync(down.Count > 0 ? [] : report.Findings.Select(finding => $"WARNING: {finding.Node}: {finding.Text}"));
                return;
            }

            if (attempt == MaxAttempts)
            {
                ThrowIfAny(plan, [.. failed.Select(p => $"{p.From} does not reach {p.To} at "
                    + (p.ClusterPort == TraceStatus.Failed ? "the cluster port" : plan.Ports.Tunnels.Traffic))]);
            }

            await Task.Delay(RetryDelay, call.Shell.Time, stop);
        }
    }

    private static void ThrowIfAny(SetupPlan plan, List<string> failures)
    {
        if (failures.Count == 0)
            return;
        throw new CommandException(string.Join('\n', failures) + "\nA firewall other than ufw and firewalld is in the way: usually your "
            + $"provider's (a security group, a cloud firewall), or rules of nftables or iptables. Open {plan.Ports.BetweenNodes} there "
            + $"between {string.Join(", ", plan.Peers.Select(peer => peer.Address))}, and run this command again.");
    }

    private static async Task<ILookup<string, string>> RunAsync(SshHost host, List<string> calls, CancellationToken stop)
    {
        var script = HostScripts.Read("probe.sh") + string.Concat(calls.Select(call => $"{call} &\n")) + "wait\n";
        return RemoteHostFacts.ReadLines(calls.Count == 0 ? "" : await host.RunScriptAsync("testing the network", script, stop));
    }

    private static AddressProbe? ParseProbe(string line) =>
        line.Split(' ') is [var to, var from, var key, var mac] && IPAddress.TryParse(to, out var target)
        && IPAddress.TryParse(from, out var source)
            ? new(target, source, key == "-" ? null : key, mac.Length == 0 ? null : mac)
            : null;
}
