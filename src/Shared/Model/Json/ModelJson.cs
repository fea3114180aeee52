using System.Security.Cryptography;
using System.Text.Json;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Json;

/// <summary>The model's JSON form, the same in REST bodies, log entries and gRPC messages.</summary>
[JsonTypes(
    typeof(BuildExtras), typeof(ExecCreateRequest), typeof(ExecStartRequest), typeof(ExecInspect), typeof(ContainerCreateReply),
    typeof(ContainerWaitReply), typeof(ProblemsReply), typeof(Swarm), typeof(SwarmInitRequest), typeof(SwarmJoinRequest),
    typeof(SwarmUnlockRequest), typeof(SwarmBackupRequest), typeof(SwarmRestoreRequest), typeof(SwarmRestoreReply),
    typeof(UnlockKeyReply), typeof(SwarmSpec), typeof(NodeSpec), typeof(NodeUpdateRequest), typeof(ServiceSpec), typeof(Node),
    typeof(IReadOnlyList<Node>), typeof(HealthReply), typeof(WatchedChanges), typeof(Service), typeof(IReadOnlyList<Service>),
    typeof(ServiceUpdateReply), typeof(JobRun), typeof(ServiceTask), typeof(Protocol.TaskLogsRequest), typeof(Protocol.ArchiveQuery),
    typeof(Protocol.ArchiveSummary), typeof(IReadOnlyList<ServiceTask>), typeof(Network), typeof(IReadOnlyList<Network>),
    typeof(NetworkConnectRequest), typeof(NetworkCreateRequest), typeof(NetworkDisconnectRequest), typeof(NetworkCreateReply),
    typeof(NetworkPruneReply), typeof(StackSpec), typeof(StackReply), typeof(StackDryRun), typeof(IReadOnlyList<DeployStatus>),
    typeof(RebalanceRun), typeof(RebalanceDryRun), typeof(RebalanceRequest), typeof(WhatIfReport), typeof(WhatIfSurvey),
    typeof(TraceReport), typeof(NetworkCheckReport), typeof(Protocol.NetworkProbe), typeof(Protocol.NetworkProbeResult),
    typeof(IReadOnlyList<HistoryEntry>), typeof(PayloadData), typeof(IReadOnlyList<StackSummary>), typeof(ErrorReply),
    typeof(CreatedReply), typeof(IdReply), typeof(ServiceCreateReply), typeof(RegistryAuth),
    typeof(IReadOnlyDictionary<string, RegistryAuth>), typeof(RegistryLoginReply), typeof(DistributionReply), typeof(ImageLookup),
    typeof(Networking.FloatingProbe),
    typeof(ContainerCreateRequest), typeof(ContainerInspect), typeof(ContainerSummary), typeof(IReadOnlyList<ContainerSummary>),
    typeof(ContainerTopReply), typeof(ContainerStats), typeof(ContainerUpdateRequest), typeof(ContainerUpdateReply),
    typeof(IReadOnlyList<FilesystemChange>), typeof(IReadOnlyList<InstalledPlugin>), typeof(IReadOnlyList<PluginPrivilege>),
    typeof(Volume), typeof(VolumeCreateRequest), typeof(Volumes.Csi.VolumeUpdateRequest), typeof(VolumeListReply), typeof(VolumePruneReply),
    typeof(VolumeOverview), typeof(IReadOnlyList<VolumeOverview>), typeof(VolumeMoveRequest), typeof(VolumePromoteRequest),
    typeof(IReadOnlyList<MountOverview>), typeof(IReadOnlyList<OutdatedService>),
    typeof(VolumeRestoreRequest), typeof(IReadOnlyList<RouteOverview>), typeof(IReadOnlyList<RouteTraffic>),
    typeof(AccessLogEntry), typeof(ContainerPruneReply), typeof(ImagePruneReply), typeof(BuildPruneReply),
    typeof(IReadOnlyList<NodePruneReport>), typeof(Protocol.OnlyCopyQuery), typeof(Protocol.OnlyCopyList),
    typeof(Protocol.ServiceImagesQuery), typeof(Protocol.ServiceImagesReply), typeof(Protocol.ImageCheckRequest),
    typeof(Protocol.ImageCheckReply), typeof(Protocol.ImageFetchRequest), typeof(Protocol.ImageLocationQuery), typeof(DiskUsageReply),
    typeof(UsageHistory), typeof(HistoryMark), typeof(ManagerListing),
    typeof(IReadOnlyList<NodeStorage>), typeof(UsageReport), typeof(Secret), typeof(SecretSpec), typeof(IReadOnlyList<Secret>),
    typeof(Config), typeof(ConfigSpec), typeof(IReadOnlyList<Config>), typeof(ImageInspect), typeof(IReadOnlyList<ImageSummary>),
    typeof(IReadOnlyList<ImageDeleteItem>), typeof(IReadOnlyList<ImageHistoryItem>), typeof(IReadOnlyList<ImageSearchResult>),
    typeof(ImageSearchResponse), typeof(ManifestList), typeof(ListedManifest), typeof(VersionReply), typeof(InfoReply),
    typeof(EventMessage), typeof(Dictionary<string, Dictionary<string, bool>>), typeof(Dictionary<string, IReadOnlyList<string>>),
    typeof(IReadOnlyList<string>), typeof(IReadOnlyList<Ulimit>), typeof(Dictionary<string, string>), typeof(string),
    typeof(Users.UserScope),
    typeof(Quotas.QuotaUse), typeof(Oidc.LoginRequest), typeof(Oidc.LoginStart), typeof(Oidc.LoginGrant), typeof(Oidc.LoginResult),
    typeof(IReadOnlyList<Users.ClusterUser>), typeof(Alerts.AlertOverview), typeof(Problems.ProblemOverview),
    typeof(Problems.ProblemRequest), typeof(Protocol.OneOffRequest), typeof(Protocol.OneOffOrder), typeof(Protocol.ForwardOrder),
    typeof(StackMounts), typeof(PathQuery), typeof(PathReport), typeof(IReadOnlyList<PathReport>),
    typeof(FileManifest), typeof(FileUpload), typeof(FileUploadReply), typeof(MountDryRun),
    typeof(IReadOnlyList<MountRecord>),
    typeof(Changes.ChangePlan), typeof(Changes.StackInputs), typeof(IReadOnlyList<Changes.ClusterOperation>),
    typeof(Changes.PastedStack), typeof(Changes.WatchRequest), typeof(Changes.WatchReply), typeof(Changes.StackOutline),
    typeof(StackEnv), typeof(StackEnvChange), typeof(Users.UserRequest), typeof(Users.UserCredentials), typeof(RegistrySpec),
    typeof(RegistryStatus), typeof(RegistryNodeStatus), typeof(IReadOnlyList<RegistryNodeStatus>), typeof(RegistryRemoveReply),
    typeof(RegistryToken), typeof(RegistryTokenReply), typeof(IReadOnlyList<RegistryToken>), typeof(IReadOnlyList<RegistryTag>),
    typeof(Protocol.RegistryTable), typeof(Protocol.ManifestQuery), typeof(Protocol.ManifestReply), typeof(Protocol.ManifestPut),
    typeof(Protocol.ManifestRemove), typeof(Protocol.ManifestChange), typeof(Protocol.BlobQuery), typeof(Protocol.BlobReply),
    typeof(Protocol.NameQuery), typeof(Protocol.NameReply), typeof(Protocol.ContentQuery), typeof(Protocol.ContentReply),
    typeof(Protocol.PortCertificateRequest), typeof(Protocol.PortCertificateReply), typeof(Protocol.ReplicateRequest),
    typeof(Protocol.RootRequest), typeof(Protocol.RootReply), typeof(Protocol.IssueRequest), typeof(Protocol.RenewRequest),
    typeof(Protocol.IssueReply), typeof(Protocol.ConfirmRequest), typeof(Protocol.ConfirmReply), typeof(Protocol.SessionRequest),
    typeof(Protocol.Assignments), typeof(Protocol.ProxyChanges), typeof(Protocol.HeartbeatRequest), typeof(Protocol.HeartbeatReply),
    typeof(Protocol.AwaitElectionRequest), typeof(Protocol.AwaitElectionReply),
    typeof(Protocol.TaskStatusReport), typeof(Protocol.TaskStatusReply), typeof(Protocol.AttachRequest), typeof(Protocol.AttachReply),
    typeof(Protocol.FindNetworkRequest), typeof(Protocol.FindNetworkReply), typeof(Protocol.RepositoryLockRequest),
    typeof(Protocol.RepositoryLockReply), typeof(BackupSnapshotList), typeof(SnapshotListRequest), typeof(IReadOnlyList<BackupSnapshot>),
    typeof(SwarmSnapshotRequest), typeof(SwarmSnapshotReply), typeof(Protocol.ProposeRequest), typeof(Protocol.ProposeReply),
    typeof(TakeoverRequest), typeof(TakeoverReply), typeof(Protocol.TakeoverQuery), typeof(Protocol.TakeoverStatus),
    typeof(Protocol.StateCopy), typeof(Protocol.StoreStateRequest),
    typeof(Protocol.AdmitRequest), typeof(Protocol.AdmitReply), typeof(Protocol.DialBackRequest), typeof(Protocol.DialBackReply),
    typeof(Protocol.NodeContact), typeof(Protocol.LeaveRequest), typeof(Protocol.LeaveReply))]
public static partial class ModelJson
{
    /// <summary>Absent is the same as empty. A component's own types that contain model types have the same rules.</summary>
    public const JsonOptions Options = JsonOptions.OmitNull | JsonOptions.OmitEmpty | JsonOptions.IgnoreCase | JsonOptions.MinimalEscaping
        | JsonOptions.NullAsZero | JsonOptions.UtcAsZ;

    public static JsonContext Context { get; } = JsonContext.For(Options);

    public static JsonType<T> Type<T>() => new(Context, Contract(typeof(T)));

    /// <param name="context">One with changed contracts, in place of the model's own.</param>
    public static JsonContract Contract(Type type, JsonContext? context = null) =>
        (context ??= Context).Find(type) ?? FindContract(context, type)
            ?? throw new NotSupportedException($"{type} is not listed in {nameof(ModelJson)}, and no listed type contains it");

    public static byte[] Write<T>(T value) => Context.Write(Contract(typeof(T)), value);

    /// <exception cref="JsonException">The text is not the JSON of a <typeparamref name="T"/>; the path is in the message.</exception>
    public static T Read<T>(ReadOnlySpan<byte> utf8) =>
        (T)(Contract(typeof(T)).Parse(utf8) ?? throw new JsonException($"expected a {typeof(T).Name}, not null"));

    /// <summary>SHA-256 of the value's JSON, hex: equal content has an equal digest, since member order is fixed by the contract.</summary>
    public static string Digest<T>(T value) => Convert.ToHexStringLower(SHA256.HashData(Write(value)));

    private static partial JsonContract? FindContract(JsonContext context, Type type);
}
