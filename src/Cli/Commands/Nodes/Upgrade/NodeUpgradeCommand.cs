using System.CommandLine;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary><c>orch node upgrade</c>: checks all nodes, prints the plan, and upgrades one node at a time. Repeated, it continues.</summary>
internal sealed class NodeUpgradeCommand
{
    private readonly RestartFlags flags = new(RestartKind.Upgrade);
    private readonly Option<string[]> install = OptionalPackage.CreateFlag();
    private readonly ReleaseFlags source = new();

    internal static Command Create(Shell shell)
    {
        var own = new NodeUpgradeCommand();
        return new Command("upgrade", "Upgrade orch on nodes over ssh, one node at a time").WithAction(
            shell, [.. own.flags.Symbols, own.install, .. own.source.Options], own.RunAsync);
    }

    private async Task<int> RunAsync(Invocation call, CancellationToken stop)
    {
        flags.CheckChoice(call);
        var packages = OptionalPackage.Read(call, install);
        using var release = await source.OpenAsync(call, stop);
        call.Client.AcceptsOutdated = true; // the refusal names the nodes
        var own = (await call.Client.GetAsync<InfoReply>("/info", stop)).Swarm;
        using var cluster = new ClusterConnections(call, own, flags.ListSshOptions(call));
        var swarm = await cluster.OpenAsync(unlocks: !flags.IsDryRun(call), stop);
        if (UpgradePlan.CheckReleases(await cluster.GetAsync<IReadOnlyList<Node>>("/nodes", stop)) is [_, ..] outdated)
            throw flags.Refuse(outdated);
        var abandoned = await RestartLease.AwaitEndAsync(call, cluster, swarm, stop);

        var state = await cluster.CallAsync(RestartState.ReadAsync, stop);
        var chosen = await flags.SurveyAsync(call, cluster, state.Nodes, stop);
        var plan = UpgradePlan.Create(state, chosen, release.Files, release.Version);
        if (plan.Problems.Count > 0)
            throw flags.Refuse(plan.Problems);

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
        if (flags.IsDryRun(call))
            return 0;
        if (hasWork && !await flags.ConfirmAsync(call, stop))
            return 1;
        foreach (var target in chosen)
            await NodeAddCommand.ProvideAsync(call.Shell, cluster[target.Node.Id].Host, packages, isAsked: true, stop);
        if (hasWork || abandoned is not null)
            await new RollingUpgrade(call, cluster, release, new(call, cluster, RestartKind.Upgrade, abandoned)).RunAsync(plan, stop);
        await PrintAsync(call, $"{Humanized.Count(chosen.Count, "node runs", "nodes run")} {title}.");
        return 0;
    }

    private static Task PrintAsync(Invocation call, string line) => NodeAddCommand.PrintAsync(call.Shell, line);
}
