using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Nodes.Restarts;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Commands.Nodes.Upgrade;

/// <summary>The installation of a file on a node, with the restart of its daemon.</summary>
internal sealed record UpgradeStep(SurveyedNode Target, ReleaseFile File);

/// <summary>Decides whether nodes can be upgraded, and in which order.</summary>
/// <param name="Problems">All reasons against the upgrade; empty if it can begin.</param>
/// <param name="Current">The nodes that run the release already.</param>
internal sealed record UpgradePlan(IReadOnlyList<string> Problems, IReadOnlyList<UpgradeStep> Steps, IReadOnlyList<SurveyedNode> Current)
{
    /// <summary>For the file, the program beside the running one, and the converted journal.</summary>
    private const long MinFreeBytes = 512L << 20;

    /// <param name="version">The version of the release; null if it is not known.</param>
    internal static UpgradePlan Create(
        RestartState cluster, IReadOnlyList<SurveyedNode> chosen, ImmutableArray<ReleaseFile> files, string? version)
    {
        var (problems, steps, current) = (new List<string>(), new List<UpgradeStep>(), new List<SurveyedNode>());
        foreach (var target in chosen)
        {
            var package = target.Facts is null ? null : PackagePlan.Create(files, target.Facts);

            // Without a login only the version can be compared, and not the build.
            var isCurrent = package?.IsRunning ?? target.Node.Description?.Engine.EngineVersion == (version ?? "unknown");
            var reasons = CheckNode(target).Concat(isCurrent ? [] : CheckHost(target, package, version));
            problems.AddRange(reasons.Select(reason => $"{target.Name}: {reason}"));
            if (isCurrent)
                current.Add(target);
            else if (package?.File is { } file)
                steps.Add(new(target, file));
        }

        if (current.Count < chosen.Count)
            problems.AddRange(RestartRules.CheckChanges(cluster));
        if (steps.Exists(step => step.Target.Node.ManagerStatus is not null) && RestartRules.CheckQuorum(cluster, chosen) is { } quorum)
            problems.Add(quorum);

        // Nodes of different releases work together in any order. No manager can go back once the last one is upgraded.
        var ordered = steps.OrderBy(step => step.Target, RestartRules.Order);
        return new(problems, [.. ordered], current);
    }

    /// <summary>Refuses a cluster with nodes before <see cref="OldestRelease"/>, unless a later leader has shut them out.</summary>
    internal static IReadOnlyList<string> CheckReleases(IReadOnlyList<Node> nodes)
    {
        var outdated = nodes.Where(IsOutdated).OrderBy(SurveyedNode.NameOf, StringComparer.Ordinal).ToList();
        var hasLaterLeader = nodes.Any(
            node => node.ManagerStatus is { Leader: true } && ClusterCapability.GetRelease(node) > OldestRelease.Version);
        if (outdated.Count == 0 || hasLaterLeader)
            return [];
        return
        [
            .. outdated.Select(node => $"{SurveyedNode.NameOf(node)}: it runs orch {node.Description!.Engine.EngineVersion}"),
            $"A rolling upgrade needs {OldestRelease.Version} on every node: {OldestRelease.Advice}.",
            $"For the upgrade to {OldestRelease.Version}, use the client of that release.",
            "A worker that is off meanwhile can follow once the managers are upgraded: orch node upgrade NODE",
        ];
    }

    private static bool IsOutdated(Node node) => OldestRelease.IsAfter(node.Description?.Engine.EngineVersion);

    private static IEnumerable<string> CheckNode(SurveyedNode target)
    {
        if (!IsOutdated(target.Node))
            return RestartRules.CheckInstallation(target).Concat(RestartRules.CheckPresence(target));

        // The managers refuse it, so it is not ready before its upgrade.
        return RestartRules.CheckInstallation(target).Concat(target.Node.ManagerStatus is null
            ? []
            : ["its manager is too old for this cluster: install the release there by hand, and restart its daemon"]);
    }

    private static IEnumerable<string> CheckHost(SurveyedNode target, PackagePlan? package, string? version)
    {
        if (target.Facts is not { } host)
        {
            yield return RestartRules.ExplainNoLogin(target);
            yield break;
        }

        if (package?.Problem is { } problem)
            yield return problem;
        if (host.Lacking.Length > 0)
            yield return $"programs that the installation needs are missing: install {string.Join(", ", host.Lacking)}";
        if (!host.Active)
            yield return "its daemon does not run as systemd's orch.service: replace the program and restart the daemon yourself";
        if (host.FreeBytes < MinFreeBytes)
            yield return $"only {Humanized.BinarySize(host.FreeBytes)} are free, and {Humanized.BinarySize(MinFreeBytes)} are needed";
        if (Version.TryParse(version, out var next) && ClusterCapability.GetRelease(target.Node) is var running && running > next)
            yield return $"it runs orch {running}, and cannot be downgraded to {next}";
    }
}
