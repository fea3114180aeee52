using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary><c>orch node upgrade</c>: checks all nodes, prints the plan, and upgrades one node at a time. Repeated, it continues.</summary>
internal sealed class NodeUpgradeCommand
{
    private readonly Option<bool> all = Flags.Switch("--all", "Upgrade all nodes of the cluster", "-a");
    private readonly Option<bool> yes = Flags.Switch("--yes", "Do not ask for confirmation", "-y");
    private readonly Option<bool> dryRun = Flags.Switch("--dry-run", "Check the nodes and print the plan, but change nothing");
    private readonly Option<string[]> logins = Flags.List(
        "--ssh", $"SSH login for a node that cannot be reached through its label {SshLabel.Key} or its address", "node=[user@]host[:port]");

    private readonly Option<string[]> sshOptions = NodeAddCommand.SshOptions();
    private readonly Option<string[]> install = OptionalPackage.CreateFlag();
    private readonly ReleaseFlags source = new();
    private readonly Argument<string[]> names = new("NODE") { Arity = ArgumentArity.ZeroOrMore };

    internal static Command Create(Shell shell)
    {
        var own = new NodeUpgradeCommand();
        return new Command("upgrade", "Upgrade orch on nodes over ssh, one node at a time").WithAction(
            shell, [own.all, own.yes, own.dryRun, own.install, own.logins, own.sshOptions, .. own.source.Options, own.names],
            own.RunAsync);
    }

    private async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        if (call.Get(all) == (call.Get(names) is { Length: > 0 }))
            throw new CommandException("specify either the nodes to upgrade or --all, but not both");
        var packages = OptionalPackage.Read(call, install);
        using var release = await source.OpenAsync(call, stop);
        call.Client.AcceptsOutdated = true; // the refusal names the nodes
        var own = (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm;
        using var cluster = new ClusterConnections(call, own, NodeAddCommand.ListSshOptions(call, sshOptions));
        var abandoned = UpgradeLabels.FindLease((await cluster.OpenAsync(unlocks: !call.Get(dryRun), stop)).Spec);
        if (UpgradePlan.CheckReleases(await cluster.GetAsync<IReadOnlyList<Node>>("/nodes", stop)) is [_, ..] outdated)
            throw Refuse(outdated);
        if (abandoned is not null)
        {
            var duration = Humanized.Span(UpgradeLease.Duration);
            await PrintAsync(call, $"Another upgrade has not finished. Waiting {duration} to see whether it is still running.");
            abandoned = await UpgradeLease.AwaitEndAsync(cluster, abandoned, call.Shell.Time, stop);
        }

        var state = await cluster.CallAsync(UpgradeState.ReadAsync, stop);
        var chosen = await SurveyAsync(call, cluster, state.Nodes, stop);
        var plan = UpgradePlan.Create(state, chosen, release.Files, release.Version);
        if (plan.Problems.Count > 0)
            throw Refuse(plan.Problems);

        foreach (var file in plan.Steps.Select(step => step.File).Distinct())
            await release.FetchAsync(file, stop);

        var title = release.Version is null ? "the program" : $"orch {release.Version}";
        await PrintAsync(call, $"Upgrade to {title} from {release.Origin}:");
        await call.Shell.Out.WriteAsync("\n" + UpgradePlanText.Render(plan, state, release.Version, call.Shell.Screen));
        foreach (var package in packages)
            await PrintAsync(call, $"\nInstall {package.Name} on those of these nodes that lack it.");
        if (state.Nodes.Any(node => !ClusterCapabilities.Questions.IsSupportedBy(node)))
        {
            var services = await cluster.GetAsync<IReadOnlyList<Service>>("/services", stop);
            foreach (var line in ChangedDefaultsPlan.List(services.Select(service => service.Spec)))
                await PrintAsync(call, line);
        }

        var hasWork = plan.Steps.Count > 0 || chosen.Exists(target => target.IsLocked);
        if (call.Get(dryRun))
            return 0;
        if (hasWork && !await ConfirmAsync(call, stop))
            return 1;
        foreach (var target in chosen)
            await NodeAddCommand.ProvideAsync(call.Shell, cluster[target.Node.Id].Host, packages, isAsked: true, stop);
        if (hasWork || abandoned is not null)
            await new RollingUpgrade(call, cluster, release, new(cluster, abandoned, call.Shell.Time)).RunAsync(plan, stop);
        await PrintAsync(call, $"{Humanized.Count(chosen.Count, "node runs", "nodes run")} {title}.");
        return 0;
    }

    private async Task<bool> ConfirmAsync(Invocation call, CancellationToken stop)
    {
        await call.Shell.Out.WriteLineAsync();
        return call.Get(yes) || (call.Shell.InputIsTerminal
            ? await Confirmation.AskAsync(call, "Continue?", stop)
            : throw new CommandException("there is no terminal to prompt on: add --yes to run this plan"));
    }

    /// <summary>Logs in to one node after the other, because ssh may have questions.</summary>
    private async Task<List<SurveyedNode>> SurveyAsync(
        Invocation call, ClusterConnections cluster, IReadOnlyList<Node> nodes, CancellationToken stop)
    {
        var problems = new List<string>();
        var chosen = call.Get(all)
            ? nodes
            : [.. call.Get(names).Select(name => NodeNames.Find(nodes, name, problems)).OfType<Node>().Distinct()];
        var given = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in call.Get(logins) ?? [])
        {
            if (pair.Split('=', 2) is not [var name, var login] || SshAddress.Parse(SshAddress.Scheme + login) is not { Socket: null })
                problems.Add($"invalid value '{pair}' for --ssh: write NODE=[USER@]HOST[:PORT]");
            else if (NodeNames.Find(nodes, name, problems) is { } node)
                given[node.Id.Value] = login;
        }

        if (problems.Count > 0)
            throw new CommandException(JoinLines(problems));
        var surveyed = new List<SurveyedNode>();
        foreach (var node in chosen.OrderBy(SurveyedNode.NameOf, StringComparer.Ordinal))
        {
            var target = new LoginTarget(node.Id.Value, node.Status.Addr)
            {
                Label = node.Spec.Labels.GetValueOrDefault(SshLabel.Key), Given = given.GetValueOrDefault(node.Id.Value),
            };
            try
            {
                var connection = await cluster.ConnectAsync(target, node.ManagerStatus is not null, stop);
                surveyed.Add(new(node, connection.Facts) { Login = connection.Login, IsLocked = connection.IsLocked });
            }
            catch (CommandException failed)
            {
                var label = target.Label is null || SshLabel.IsValid(target.Label)
                    ? ""
                    : $"its label {SshLabel.Key} is not a valid login; ";
                surveyed.Add(new(node, Facts: null) { Failure = label + failed.Message });
            }
        }

        return surveyed;
    }

    private static CommandException Refuse(IEnumerable<string> problems) => new($"{JoinLines(problems)}\nNo node was upgraded.");

    private static string JoinLines(IEnumerable<string> lines) => string.Join('\n', lines.Select(line => ControlCharacters.Escape(line)));

    private static Task PrintAsync(Invocation call, string line) => NodeAddCommand.PrintAsync(call.Shell, line);
}
