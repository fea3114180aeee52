using System.Collections.Immutable;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;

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
        UpgradeState cluster, IReadOnlyList<SurveyedNode> chosen, ImmutableArray<ReleaseFile> files, string? version)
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
            problems.AddRange(ListChanges(cluster).Select(change => $"{change}: wait for it to finish"));
        if (steps.Exists(step => step.Target.Node.ManagerStatus is not null) && CheckQuorum(cluster, chosen) is { } quorum)
            problems.Add(quorum);

        // Nodes of different releases work together in any order. A worker that does not come back costs the least, and no manager can go
        // back once the last one is upgraded. The leader comes last, so that the leadership changes only once.
        var ordered = steps.OrderBy(step => step.Target.Node.ManagerStatus switch { null => 0, { Leader: false } => 1, _ => 2 })
            .ThenBy(step => step.Target.Name, StringComparer.Ordinal);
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

    /// <summary>Whether the managers keep their majority while one of them restarts, if all others are reachable.</summary>
    internal static bool KeepsQuorum(UpgradeState cluster) => cluster.Managers.Count > 2;

    private static bool IsOutdated(Node node) => OldestRelease.IsAfter(node.Description?.Engine.EngineVersion);

    private static IEnumerable<string> CheckNode(SurveyedNode target)
    {
        if (target.Facts is { IsInstalling: true })
            yield return "an installation of orch is still running there: wait for it to finish";
        if (IsOutdated(target.Node))
        {
            // The managers refuse it, so it is not ready before its upgrade.
            if (target.Node.ManagerStatus is not null)
                yield return "its manager is too old for this cluster: install the release there by hand, and restart its daemon";
            yield break;
        }

        if (target.IsLocked)
            yield break; // the upgrade unlocks it first
        if (target.Node.Status is { State: not NodeState.Ready } or { ShutdownAt: not null })
            yield return "it is not ready: bring it back or remove it, or specify only the other nodes";
        else if (target.Node.ManagerStatus is { Reachability: not Reachability.Reachable })
            yield return "its manager is not reachable: bring it back or demote it";
    }

    private static IEnumerable<string> CheckHost(SurveyedNode target, PackagePlan? package, string? version)
    {
        if (target.Facts is not { } host)
        {
            yield return $"no ssh login reaches it ({target.Failure}): specify one with --ssh {ShellQuoting.Quote(target.Name)}=USER@HOST";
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

    /// <summary>A restart would interrupt these, and the long heartbeat period would hide a failure from them.</summary>
    /// <remarks>A node's shutdown is checked with that node, and another upgrade by the lease.</remarks>
    private static IEnumerable<string> ListChanges(UpgradeState cluster) =>
        from operation in cluster.Operations
        where operation is { IsStalled: false, Kind: not (OperationKind.Shutdown or OperationKind.Upgrade) }
        select operation.Kind switch
        {
            OperationKind.Deploy => $"a deploy of the stack {operation.Subject} is in progress",
            OperationKind.Update => $"an update of the service {operation.Subject} is in progress",
            _ => $"a {operation.Kind.ToString().ToLowerInvariant()} of the volume {operation.Subject} is in progress",
        };

    /// <summary>With one or two managers every restart interrupts the quorum. The plan says so, and all of them must be there.</summary>
    private static string? CheckQuorum(UpgradeState cluster, IReadOnlyList<SurveyedNode> chosen)
    {
        var managers = cluster.Managers;
        var away = managers.Where(manager => manager.ManagerStatus!.Reachability != Reachability.Reachable
            && !chosen.Any(target => target.IsLocked && target.Node.Id == manager.Id)).Select(SurveyedNode.NameOf).ToList();
        return away.Count == 0 || managers.Count - away.Count - 1 > managers.Count / 2
            ? null
            : $"the managers would lose their majority while one restarts: bring back, unlock or demote {string.Join(", ", away)}";
    }
}
