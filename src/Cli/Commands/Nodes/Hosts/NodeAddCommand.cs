using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>
/// <c>orch node add</c>: installs orch on another host through ssh and joins it to the swarm. Repeated, it completes what is missing.
/// </summary>
internal static class NodeAddCommand
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    internal static Option<string[]> SshOptions() =>
        Flags.List("--ssh-option", "Option for ssh, as in ssh_config(5), such as IdentityFile=~/.ssh/lab", "key=value");

    internal static Command Create(Shell shell)
    {
        var manager = Flags.Switch("--manager", "Add the host as a manager");
        var labels = Flags.List("--label", "Add a node label (key=value)", "list");
        var advertise = Flags.Text("--advertise-addr", "Address at which other nodes reach the host (format: <ip|interface>[:port])");
        var source = new ReleaseFlags();
        var ssh = SshOptions();
        var name = Flags.One("[USER@]HOST[:PORT]");
        return new Command("add", "Install orch on another host through ssh, and add it to the swarm")
            .WithAction(shell, [manager, labels, advertise, .. source.Options, ssh, name], async (call, stop) =>
        {
            var wanted = FlagValues.Pairs(new Dictionary<string, string>(StringComparer.Ordinal), call.Get(labels));
            var swarm = await call.Client.GetAsync<Swarm>("/swarm", stop); // refused unless this node is a manager
            var request = new SwarmJoinRequest
            {
                ListenAddr = "0.0.0.0:2377",
                AdvertiseAddr = call.Get(advertise),
                JoinToken = call.Get(manager) ? swarm.JoinTokens?.Manager : swarm.JoinTokens?.Worker,
                RemoteAddrs = [.. (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.RemoteManagers.Select(m => m.Addr)],
            };
            using var host = new SshHost(call.Get(name), call.Get(ssh) ?? [], shell.PathOf("ssh"));
            using var release = await source.OpenAsync(call, stop);
            var facts = await PrepareAsync(shell, host, release, stop);
            var id = await JoinAsync(call, host, facts, request, stop);
            await NodeCommands.ChangeAsync(call, id, node => Completed(node.Spec, call.Get(manager), wanted), stop);
            await ReadyAsync(call, host, id, call.Get(manager), stop);
            return 0;
        });
    }

    /// <summary>The node's spec with what the command asks for; null if it has that already.</summary>
    internal static NodeSpec? Completed(NodeSpec spec, bool manager, IReadOnlyDictionary<string, string> labels)
    {
        var missing = labels.Where(l => spec.Labels.GetValueOrDefault(l.Key) != l.Value).ToList();
        if (missing.Count == 0 && (!manager || spec.Role == NodeRole.Manager))
            return null;
        return spec with
        {
            Role = manager ? NodeRole.Manager : spec.Role,
            Labels = spec.Labels.Where(l => !labels.ContainsKey(l.Key)).Concat(labels).ToDictionary(StringComparer.Ordinal),
        };
    }

    /// <summary>Checks the host and installs orch there, unless it runs this program already.</summary>
    private static async Task<RemoteHostFacts> PrepareAsync(Shell shell, SshHost host, ReleaseSource release, CancellationToken stop)
    {
        var facts = await HostInstaller.InspectAsync(host, stop);
        var package = PackagePlan.Create(release.Files, facts);
        var plan = HostPlan.Create(facts, package);
        if (plan.Problems.Count > 0)
            throw new CommandException(string.Join('\n', plan.Problems.Select(p => $"{host.Name}: {p}")));
        await PrintAsync(shell, $"{host.Name}: Linux {facts.Kernel}, {facts.Machine}, {facts.FreeBytes >> 30} GiB free");
        if (!plan.Installs)
        {
            await PrintAsync(shell, $"{host.Name}: orch {facts.Version} is installed");
            return facts;
        }
        await PrintAsync(shell, $"{host.Name}: {(facts.Version is null ? "installing orch" : $"replacing orch {facts.Version}")}");
        await PrintAsync(shell, $"{host.Name}: {(await HostInstaller.InstallAsync(host, facts, release, package.File!, stop)).Trim()}");
        return facts;
    }

    /// <summary>Joins the host, unless it is a node of this swarm already. Returns its node id.</summary>
    private static async Task<string> JoinAsync(
        Invocation call, SshHost host, RemoteHostFacts facts, SwarmJoinRequest request, CancellationToken stop)
    {
        using var there = Engine(call, host, facts);
        try
        {
            var state = (await there.GetAsync<InfoReply>("/info", stop)).Swarm;
            if (state.LocalNodeState != LocalNodeState.Inactive)
            {
                if (!await IsMemberAsync(call.Client, state.NodeId, stop))
                    throw new CommandException($"{host.Name} is a node of another swarm: run 'orch swarm leave' there first");
                await PrintAsync(call.Shell, $"{host.Name}: is already node {state.NodeId}");
                return state.NodeId;
            }
            await there.SendAsync(HttpMethod.Post, "/swarm/join", request, stop);
            state = (await there.GetAsync<InfoReply>("/info", stop)).Swarm;
            await call.WarnAsync(state.Warnings);
            return state.NodeId;
        }
        catch (EngineException refused)
        {
            throw new CommandException($"{host.Name} cannot join: {CommandLine.Message(refused)}");
        }
    }

    /// <summary>A client of the other host's daemon.</summary>
    internal static EngineClient Engine(Invocation call, SshHost host, RemoteHostFacts facts) =>
        new(new EngineAddress("", host.Name) { Ssh = host.Address with { Sudo = facts.Sudo } }, call.Shell.Time, call.Shell.PathOf("ssh"));

    internal static async Task<bool> IsMemberAsync(EngineClient client, string node, CancellationToken stop)
    {
        var nodes = await client.GetAsync<IReadOnlyList<Node>>("/nodes", stop);
        return nodes.Any(n => n.Id.Value == node);
    }

    private static async Task ReadyAsync(Invocation call, SshHost host, string id, bool manager, CancellationToken stop)
    {
        var began = call.Shell.Time.GetTimestamp();
        while (true)
        {
            var node = await call.Client.GetAsync<Node>($"/nodes/{id}", stop);
            if (node.Status.State == NodeState.Ready && (!manager || node.ManagerStatus is { Reachability: Reachability.Reachable }))
            {
                await PrintAsync(call.Shell,
                    $"{host.Name}: is ready as {(node.ManagerStatus is null ? "worker" : "manager")} {node.Description?.Hostname} ({id})");
                return;
            }
            if (call.Shell.Time.GetElapsedTime(began) > Timeout)
                throw new CommandException($"{host.Name} joined as node {id}, but is not ready after {Timeout.TotalSeconds:F0} s: 'journalctl -u orch' there says more");
            await Task.Delay(PollInterval, call.Shell.Time, stop);
        }
    }

    /// <summary>Prints a step at once, because the next one may take long.</summary>
    internal static async Task PrintAsync(Shell shell, string line)
    {
        await shell.Out.WriteLineAsync(ControlCharacters.Escape(line));
        await shell.Out.FlushAsync();
    }
}
