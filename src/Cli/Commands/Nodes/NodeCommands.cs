using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Moves;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Reboot;
using Orchestrator.Cli.Commands.Nodes.Upgrade;
using Orchestrator.Cli.Commands.Services;
using Orchestrator.Cli.Commands.Tasks;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Cli.Commands.Nodes;

/// <summary><c>orch node …</c></summary>
internal static class NodeCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "node", "Add, drain, upgrade and replace the cluster's nodes", List(shell), InspectCommand.For(shell, "node", "nodes"),
        Tasks(shell), NodeAddCommand.Create(shell), Update(shell), NodeUpgradeCommand.Create(shell), NodeRebootCommand.Create(shell),
        Setup.NodeReplaceCommand.Create(shell), Remove(shell), ChangeRole(shell, "promote", NodeRole.Manager),
        ChangeRole(shell, "demote", NodeRole.Worker));

    private const string TwoManagersWarning = "WARNING: two managers tolerate no failure: while either one is off, the cluster accepts "
        + "no changes, and volumes with a standby copy there freeze unless they have \"failover: manual\". Add a third manager, or be "
        + "ready to run \"orch swarm takeover\" on the one that remains.";

    private static Listing<Node> Listing(string self) => new(
        [
            new("ID", "ID", n => n.Id.Value),
            new("Self", "SELF", n => n.Id.Value == self ? "true" : "false"),
            new("IDShown", "ID", n => n.Id.Value == self ? $"{n.Id.Value} *" : n.Id.Value)
            {
                Brief = id => CellFormat.Id(id.TrimEnd(' ', '*'), noTrunc: false) + (id.EndsWith('*') ? " *" : ""),
            },
            new("Hostname", "HOSTNAME", n => n.Description?.Hostname ?? ""),
            new("Status", "STATUS", n => n.Status.State.ToString())
            {
                Severity = n => n.Status.State == NodeState.Ready ? Severity.Good : Severity.Bad,
            },
            new("Availability", "AVAILABILITY", n => n.Spec.Availability.ToString())
            {
                Severity = n => n.Spec.Availability == NodeAvailability.Active ? Severity.Plain : Severity.Busy,
            },
            new("ManagerStatus", "MANAGER STATUS", n => n.ManagerStatus is { } m ? ManagerStatusText(m) : "")
            {
                Severity = n => n.ManagerStatus is { Reachability: Reachability.Unreachable } ? Severity.Bad : Severity.Plain,
                BriefHeader = "MANAGER",
            },
            new("EngineVersion", "ENGINE VERSION",
                n => n.ManagerStatus?.GossipStatus is { Release.Length: > 0 } seen
                    ? seen.Release
                    : n.Description?.Engine.EngineVersion ?? "") { BriefHeader = "VERSION" },
            new("FloatingAddress", "FLOATING ADDRESS",
                n => string.Join(',', NodeFloatingAddress.ListOf(n).Where(own => own.IsHeld).Select(own => own.Address))),
            new("Conditions", "CONDITIONS", n => string.Join(',', Conditions(n.Status)))
            {
                Severity = _ => Severity.Bad,
            },
        ],
        ["IDShown", "Hostname", "Status", "Availability", "ManagerStatus", "EngineVersion"])
    {
        Terminal = new() { Optional = ["EngineVersion", "IDShown"], Sentences = ["Conditions"] },
    };

    /// <summary>A planned stop is listed here, because scripts compare the words of the status and the availability.</summary>
    private static IEnumerable<string> Conditions(NodeStatus status) => status.Conditions.Select(c => c.Type).Prepend(status switch
    {
        { ShutdownAt: not null } => status.State == NodeState.Down ? "ShutDown" : "ShuttingDown",
        { Stop.FailoverSuspendedAt: not null } => "FailoverSuspended",
        _ => null,
    }).OfType<string>().Distinct(StringComparer.Ordinal);

    private static string ManagerStatusText(ManagerStatus manager) =>
        manager is { GossipStatus.State: MemberState.Leaving, Reachability: Reachability.Reachable }
            ? "Leaving"
            : manager.Leader ? "Leader" : manager.Reachability.ToString();

    private static Command List(Shell shell)
    {
        var (filter, format, quiet) = (Flags.Filter(), Flags.Format(), Flags.Quiet("Only display IDs"));
        return new Command("ls", "List nodes in the cluster").Also("list").WithAction(shell, [filter, format, quiet], async (call, stop) =>
        {
            var nodes = await call.Client.GetAsync<IReadOnlyList<Node>>(
                EngineClient.Query("/nodes", ("filters", EngineClient.Filters(Flags.Filters(call.Get(filter))))), stop);
            var self = call.Get(quiet) ? "" : (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId;
            var (listing, chosen) = (Listing(self), call.FormatOf("nodesFormat", format, quiet));
            if (nodes.Any(n => NodeFloatingAddress.ListOf(n).Count > 0))
                listing = listing.Showing("FloatingAddress", listing.Shown.Count);
            if (nodes.Any(n => Conditions(n.Status).Any()))
                listing = listing.Showing("Conditions", listing.Shown.Count); // last: scripts count the columns before it
            await call.WriteAsync(listing, [.. nodes.OrderBy(n => n.Description?.Hostname, StringComparer.Ordinal)], chosen);
            if (chosen is null or "" or "table")
                await call.WarnAsync(NodeHealth.Warnings(NodeHealth.FromNodes(nodes)));
            return 0;
        });
    }

    private static async Task<string> ResolveAsync(Invocation call, string name, CancellationToken stop) => name == "self"
        ? (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm.NodeId
        : (await call.Client.GetAsync<Node>($"/nodes/{EngineClient.Name(name)}", stop)).Id.Value;

    private static Command Tasks(Shell shell)
    {
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only display task IDs"));
        var noResolve = Flags.Switch("--no-resolve", "Do not map IDs to Names");
        var names = new Argument<string[]>("NODE") { Arity = ArgumentArity.ZeroOrMore };
        return new Command("ps", "List tasks running on one or more nodes, defaults to current node").WithAction(
            shell, [filter, format, noTrunc, noResolve, quiet, names], async (call, stop) =>
        {
            var ids = new List<string>();
            var given = call.Get(names) is { Length: > 0 } some ? some : ["self"];
            var code = await call.EachAsync(given, async name => ids.Add(await ResolveAsync(call, name, stop)));
            var rows = ids.Count == 0
                ? []
                : (await call.TaskRowsAsync(
                    Flags.Filters(call.Get(filter), [.. ids.Select(id => ("node", id))]), call.Get(noResolve), stop)).Rows;
            await call.WriteAsync(TaskRow.Listing(rows, call.Get(noTrunc), call.Now), rows,
                call.FormatOf("tasksFormat", format, quiet));
            return code;
        });
    }

    private static Command Update(Shell shell)
    {
        var availability = Flags.Text("--availability", "Availability of the node (active, pause, drain)");
        var role = Flags.Text("--role", "Role of the node (worker, manager)");
        var add = Flags.List("--label-add", "Add or update a node label (key=value)", "list");
        var remove = Flags.List("--label-rm", "Remove a node label if exists", "list");
        var name = Flags.One("NODE");
        return new Command("update", "Update a node").WithAction(shell, [availability, role, add, remove, name], async (call, stop) =>
        {
            var gone = call.Get(remove) ?? [];
            var id = default(NodeId);
            await ChangeAsync(call, call.Get(name), node =>
            {
                id = node.Id;
                foreach (var label in gone.Where(l => !node.Spec.Labels.ContainsKey(l)))
                    throw new CommandException($"key {label} doesn't exist in node's labels");
                return node.Spec with
                {
                    Availability = FlagValues.OneOf(call, availability, "active", "pause", "drain") switch
                    {
                        "active" => NodeAvailability.Active,
                        "pause" => NodeAvailability.Pause,
                        "drain" => NodeAvailability.Drain,
                        _ => node.Spec.Availability,
                    },
                    Role = FlagValues.OneOf(call, role, "worker", "manager") switch
                    {
                        "worker" => NodeRole.Worker,
                        "manager" => NodeRole.Manager,
                        _ => node.Spec.Role,
                    },
                    Labels = FlagValues.Pairs(
                        node.Spec.Labels.Where(l => !gone.Contains(l.Key)).ToDictionary(StringComparer.Ordinal), call.Get(add)),
                };
            }, stop);
            await call.Shell.Out.WriteLineAsync(call.Get(name));
            if (call.Get(availability) == "drain")
                await DrainNotices.WriteAsync(call, id, stop);
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var force = Flags.Switch("--force", "Force remove a node from the cluster", "-f");
        var wipe = Flags.Switch(
            "--wipe",
            "Also uninstall orch from the node and delete all its data. Specify the node as [USER@]HOST, as for \"orch node add\"");
        var ssh = NodeAddCommand.SshOptions();
        var names = Flags.Several("NODE");
        return new Command("rm", "Remove one or more nodes from the cluster").Also("remove")
            .WithAction(shell, [force, wipe, ssh, names], (call, stop) =>
            call.EachAsync(call.Get(names), async name =>
            {
                if (call.Get(wipe))
                {
                    await NodeWipe.RunAsync(call, name, NodeAddCommand.ListSshOptions(call, ssh), call.Get(force), stop);
                    return;
                }

                await call.Client.SendAsync(HttpMethod.Delete,
                    EngineClient.Query($"/nodes/{EngineClient.Name(name)}", ("force", call.Get(force) ? "1" : null)), stop);
                await call.Shell.Out.WriteLineAsync(name);
            }));
    }

    private static Command ChangeRole(Shell shell, string verb, NodeRole role)
    {
        var names = Flags.Several("NODE");
        return new Command(verb, role == NodeRole.Manager
            ? "Promote one or more nodes to manager in the cluster"
            : "Demote one or more nodes from manager in the cluster")
            .WithAction(shell, [names], async (call, stop) =>
            {
                var promoted = 0;
                var code = await call.EachAsync(call.Get(names), async name =>
                {
                    var isChanged = await ChangeAsync(call, name, n => n.Spec.Role == role ? null : n.Spec with { Role = role }, stop);
                    promoted += isChanged && role == NodeRole.Manager ? 1 : 0;
                    await call.Shell.Out.WriteLineAsync((isChanged, role) switch
                    {
                        (false, _) => $"Node {name} is already a {(role == NodeRole.Manager ? "manager" : "worker")}.",
                        (_, NodeRole.Manager) => $"Node {name} promoted to a manager in the swarm.",
                        _ => $"Manager {name} demoted in the swarm.",
                    });
                });
                if (promoted > 0 && (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)).Count(n => n.Spec.Role == role) == 2)
                    await call.WarnAsync([TwoManagersWarning]);
                return code;
            });
    }

    /// <summary>
    /// Updates a node's spec. The node's version also changes with its state, so a rejected update is repeated with the new version.
    /// </summary>
    /// <param name="change">Returns the new spec, or null if nothing has to change.</param>
    internal static async Task<bool> ChangeAsync(Invocation call, string name, Func<Node, NodeSpec?> change, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var node = await call.Client.GetAsync<Node>($"/nodes/{EngineClient.Name(await ResolveAsync(call, name, stop))}", stop);
            if (change(node) is not { } spec)
                return false;
            try
            {
                await call.Client.SendAsync(HttpMethod.Post,
                    EngineClient.Query($"/nodes/{node.Id.Value}/update", ("version", $"{node.Version.Index}")), spec, stop);
                return true;
            }
            catch (EngineException raced) when (attempt < 5 && raced.IsOutOfSequence)
            {
                // Read again.
            }
        }
    }
}
