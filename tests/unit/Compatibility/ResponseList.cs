using Orchestrator.Files;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Shared.Http;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The members of this version's responses, as the lines of <c>responses.txt</c>.</summary>
internal static class ResponseList
{
    /// <summary>Responses that the Engine API's specification does not describe. <see cref="SpecPropertyTests"/> has the others.</summary>
    private static readonly Dictionary<string, Type> Undocumented = new()
    {
        ["POST /secrets/create"] = typeof(CreatedReply),
        ["POST /configs/create"] = typeof(CreatedReply),
        ["GET /containers/{name}/{name}/json"] = typeof(ContainerInspect),
        ["GET /orch/audit"] = typeof(EventMessage),
        ["GET /orch/health"] = typeof(HealthReply),
        ["GET /orch/manifests/{name}"] = typeof(ListedManifest),
        ["PUT /orch/manifests/{name}"] = typeof(CreatedReply),
        ["GET /orch/rebalance"] = typeof(RebalanceRun),
        ["POST /orch/rebalance"] = typeof(RebalanceRun),
        ["DELETE /orch/rebalance"] = typeof(RebalanceRun),
        ["GET /orch/rebalance/preview"] = typeof(RebalanceDryRun),
        ["GET /orch/what-if"] = typeof(WhatIfReport),
        ["GET /orch/what-if/nodes"] = typeof(WhatIfSurvey),
        ["GET /orch/registry"] = typeof(RegistryStatus),
        ["GET /orch/registry/images"] = typeof(IReadOnlyList<RegistryTag>),
        ["DELETE /orch/registry/images/{name}"] = typeof(RegistryRemoveReply),
        ["GET /orch/registry/nodes"] = typeof(IReadOnlyList<RegistryNodeStatus>),
        ["GET /orch/registry/tokens"] = typeof(IReadOnlyList<RegistryToken>),
        ["POST /orch/registry/tokens"] = typeof(RegistryTokenReply),
        ["GET /orch/routes"] = typeof(IReadOnlyList<RouteOverview>),
        ["GET /orch/routes/traffic"] = typeof(IReadOnlyList<RouteTraffic>),
        ["GET /orch/routes/logs"] = typeof(AccessLogEntry),
        ["GET /orch/proxy/traffic"] = typeof(IReadOnlyList<RouteTraffic>),
        ["GET /orch/proxy/logs"] = typeof(AccessLogEntry),
        ["GET /orch/stacks"] = typeof(IReadOnlyList<StackSummary>),
        ["GET /orch/stacks/{name}"] = typeof(StackSpec),
        ["PUT /orch/stacks/{name}"] = typeof(StackReply),
        ["DELETE /orch/stacks/{name}"] = typeof(StackReply),
        ["GET /orch/stacks/{name}/mounts"] = typeof(StackMounts),
        ["GET /orch/stacks/{name}/sources"] = typeof(IReadOnlyList<MountOverview>),
        ["POST /orch/stacks/{name}/paths"] = typeof(IReadOnlyList<PathReport>),
        ["GET /orch/stacks/{name}/files"] = typeof(FileManifest),
        ["POST /orch/stacks/{name}/files"] = typeof(FileUploadReply),
        ["POST /orch/node/paths"] = typeof(PathReport),
        ["GET /orch/images/{name}/lookup"] = typeof(ImageLookup),
        ["GET /orch/node/image"] = typeof(ImageLookup),
        ["GET /orch/images/{name}/volumes"] = typeof(IReadOnlyList<string>),
        ["GET /orch/stacks/{name}/env"] = typeof(StackEnv),
        ["POST /orch/stacks/{name}/preview"] = typeof(StackDryRun),
        ["GET /orch/stacks/{name}/deploys"] = typeof(IReadOnlyList<DeployStatus>),
        ["GET /orch/stacks/{name}/history"] = typeof(IReadOnlyList<HistoryEntry>),
        ["POST /orch/stacks/{name}/rollback"] = typeof(StackReply),
        ["GET /orch/services/{name}/history"] = typeof(IReadOnlyList<HistoryEntry>),
        ["POST /orch/services/{name}/rollback"] = typeof(ServiceUpdateReply),
        ["POST /orch/services/{name}/rollback/preview"] = typeof(ChangePlan),
        ["POST /orch/stacks/{name}/rollback/preview"] = typeof(ChangePlan),
        ["GET /orch/operations"] = typeof(IReadOnlyList<ClusterOperation>),
        ["PUT /orch/secrets/{name}/data"] = typeof(StackReply),
        ["PUT /orch/configs/{name}/data"] = typeof(StackReply),
        ["GET /orch/volumes/{name}/snapshots"] = typeof(Orchestrator.Shared.Model.Volumes.BackupSnapshotList),
        ["POST /orch/network/check"] = typeof(NetworkCheckReport),
        ["POST /orch/network/trace"] = typeof(TraceReport),
        ["POST /orch/prune"] = typeof(IReadOnlyList<NodePruneReport>),
        ["GET /orch/storage"] = typeof(IReadOnlyList<NodeStorage>),
        ["POST /orch/swarm/restore"] = typeof(SwarmRestoreReply),
        ["POST /orch/swarm/takeover"] = typeof(TakeoverReply),
        ["GET /orch/usage"] = typeof(UsageReport),
        ["GET /orch/floating-address/node"] = typeof(Orchestrator.Shared.Model.Networking.FloatingProbe),
        ["GET /orch/usage/node"] = typeof(UsageReport),
        ["GET /orch/usage/history"] = typeof(UsageHistory),
        ["GET /orch/usage/history/node"] = typeof(UsageHistory),
        ["GET /orch/problems"] = typeof(ProblemOverview),
        ["GET /orch/outdated"] = typeof(IReadOnlyList<OutdatedService>),
        ["GET /orch/alerts"] = typeof(AlertOverview),
        ["POST /orch/alerts/test"] = typeof(AlertOverview),
        ["GET /orch/users"] = typeof(IReadOnlyList<ClusterUser>),
        ["POST /orch/users/create"] = typeof(UserCredentials),
        ["GET /orch/users/{name}"] = typeof(ClusterUser),
        ["POST /orch/users/{name}/rotate"] = typeof(UserCredentials),
        ["GET /orch/whoami"] = typeof(UserSpec),
        ["GET /orch/whoami/quota"] = typeof(QuotaUse),
        ["GET /orch/whoami/scope"] = typeof(UserScope),
        ["GET /orch/whoami/registry-token"] = typeof(RegistryTokenReply),
        ["GET /orch/volumes"] = typeof(IReadOnlyList<VolumeOverview>),
        ["GET /orch/volumes/{name}"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/move"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/promote"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/abandon"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/backup"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/verify"] = typeof(VolumeOverview),
        ["POST /orch/volumes/{name}/restore"] = typeof(VolumeOverview),
        ["GET /orch/watch"] = typeof(WatchedChanges),
    };

    private static readonly string[] ProgressRoutes =
    [
        "POST /build", "POST /orch/build", "POST /images/create", "POST /images/load", "POST /images/{name}/push", "POST /plugins/pull",
        "POST /plugins/{name}/push", "POST /plugins/{name}/upgrade",
    ];

    /// <summary>Routes whose responses have more members for clients of older API versions.</summary>
    private static readonly string[] VersionedRoutes = ["GET /images/{name}/json", "GET /info"];

    /// <summary>The contract of each route that responds with JSON. Every placeholder is <c>{name}</c>.</summary>
    internal static Dictionary<string, JsonContract> Contracts()
    {
        var contracts = SpecPropertyTests.Responses.Concat(Undocumented).ToDictionary(
            route => route.Key.Replace("{id}", "{name}", StringComparison.Ordinal),
            route => ResponseJson.Contract(route.Value, ApiVersion.Newest));
        foreach (var route in ProgressRoutes)
            contracts.Add(route, ImageJson.ProgressMessage.Contract);
        contracts.Add("GET /orch/containers/{name}/files", PathStatJson.IReadOnlyListPathStat.Contract);
        return contracts;
    }

    /// <summary>Lines such as <c>GET /nodes [].Spec.Role string always</c>; see <see cref="JsonPaths"/>.</summary>
    internal static IEnumerable<string> Members()
    {
        var contracts = Contracts();
        foreach (var route in VersionedRoutes)
        {
            contracts.Add(
                route.Replace(" /", $" /v{ApiVersion.Oldest}/", StringComparison.Ordinal),
                ResponseJson.Contract(contracts[route].Type, ApiVersion.Oldest));
        }

        contracts.Add("error", ModelJson.Contract(typeof(ErrorReply)));
        contracts.Add("error-with-problems", ModelJson.Contract(typeof(ProblemsReply)));
        return contracts.SelectMany(route => JsonPaths.List(route.Value).Select(line => $"{route.Key} {line}"));
    }
}
