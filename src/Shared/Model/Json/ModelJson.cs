using System.Collections;
using System.Security.Cryptography;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Shared.Model.Json;

/// <summary>The model's JSON form, the same in REST bodies, log entries and gRPC messages.</summary>
/// <remarks>
/// The source-generated reader sets every <c>init</c> member, an absent one to its type's default, and so overwrites initialisers: a record
/// that has a default of its own gives it in the accessor (<c>get =&gt; field ?? …</c>).
/// </remarks>
public static class ModelJson
{
    /// <summary>Absent is the same as empty: nulls and empty collections are not written, unknown members are ignored on reading.</summary>
    public static JsonSerializerOptions Options { get; } = Make(new ModelTypes(), indented: false);

    /// <summary>The same, indented for people.</summary>
    public static JsonSerializerOptions Indented => IndentedOptions.Value;

    /// <summary>The same rules for a component's own types that contain model types.</summary>
    public static JsonSerializerOptions For(IJsonTypeInfoResolver context) => Make(context, indented: false);

    /// <summary>The model's types with contracts that are changed once more.</summary>
    public static JsonSerializerOptions With(Action<JsonTypeInfo> change) => Make(new ModelTypes(), indented: false, change);

    /// <summary>The serialiser's contract of a model type, for the typed overloads of <see cref="JsonSerializer"/>.</summary>
    public static JsonTypeInfo<T> TypeInfo<T>() => (JsonTypeInfo<T>)Options.GetTypeInfo(typeof(T));

    public static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, TypeInfo<T>());

    /// <exception cref="JsonException">The text is not the JSON of a <typeparamref name="T"/>; the path is in the message.</exception>
    public static T Read<T>(ReadOnlySpan<byte> utf8) =>
        JsonSerializer.Deserialize(utf8, TypeInfo<T>()) ?? throw new JsonException($"expected a {typeof(T).Name}, not null");

    /// <summary>SHA-256 of the value's JSON, hex: equal content has an equal digest, since member order is fixed by the contract.</summary>
    public static string Digest<T>(T value) => Convert.ToHexStringLower(SHA256.HashData(Write(value)));

    private static JsonSerializerOptions Make(IJsonTypeInfoResolver types, bool indented, Action<JsonTypeInfo>? change = null)
    {
        var resolver = types.WithAddedModifier(SkipEmptyCollections);
        var options = new JsonSerializerOptions
        {
            TypeInfoResolver = change is null ? resolver : resolver.WithAddedModifier(change),
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            PropertyNameCaseInsensitive = true,
            AllowTrailingCommas = false,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            WriteIndented = indented,
            NewLine = "\n",
            IndentSize = 4,
            Converters = { new UtcTimeConverter() },
        };
        foreach (var converter in NullAsDefaultConverter.Converters)
            options.Converters.Add(converter);
        options.MakeReadOnly();
        return options;
    }

    /// <summary>Made on first use.</summary>
    private static class IndentedOptions
    {
        internal static readonly JsonSerializerOptions Value = Make(new ModelTypes(), indented: true);
    }

    /// <summary>
    /// Looks for the few types of short commands first. A generated context loads one type after another until it finds the requested one,
    /// and loading the whole model takes milliseconds, not microseconds.
    /// </summary>
    private sealed class ModelTypes : IJsonTypeInfoResolver
    {
        public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options) =>
            ((IJsonTypeInfoResolver)ShortJsonContext.Default).GetTypeInfo(type, options) ?? FromFullContext(type, options);

        private static JsonTypeInfo? FromFullContext(Type type, JsonSerializerOptions options) =>
            ((IJsonTypeInfoResolver)ModelJsonContext.Default).GetTypeInfo(type, options);
    }

    private static void SkipEmptyCollections(JsonTypeInfo type)
    {
        if (type.Kind != JsonTypeInfoKind.Object)
            return;
        foreach (var property in type.Properties)
        {
            if (property.PropertyType != typeof(string) && typeof(IEnumerable).IsAssignableFrom(property.PropertyType)
                && !property.IsRequired && property.AssociatedParameter is null or { IsMemberInitializer: true }
                && property.Get is not null)
            {
                property.ShouldSerialize = (owner, value) =>
                    value is IEnumerable items && (!IsEmpty(items) || (owner is IWritesEmpty writer && writer.WritesEmpty(value)));
            }
        }
    }

    private static bool IsEmpty(IEnumerable items)
    {
        if (items is ICollection { Count: 0 })
            return true;
        var enumerator = items.GetEnumerator();
        using var disposable = enumerator as IDisposable;
        return !enumerator.MoveNext();
    }
}

/// <summary>The types of commands that people wait for at a prompt: exec, wait, and every error.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BuildExtras))]
[JsonSerializable(typeof(ExecCreateRequest))]
[JsonSerializable(typeof(ExecStartRequest))]
[JsonSerializable(typeof(ExecInspect))]
[JsonSerializable(typeof(ContainerCreateReply))]
[JsonSerializable(typeof(ContainerWaitReply))]
[JsonSerializable(typeof(ProblemsReply))]
internal sealed partial class ShortJsonContext : JsonSerializerContext;

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Swarm))]
[JsonSerializable(typeof(SwarmInitRequest))]
[JsonSerializable(typeof(SwarmJoinRequest))]
[JsonSerializable(typeof(SwarmUnlockRequest))]
[JsonSerializable(typeof(SwarmBackupRequest))]
[JsonSerializable(typeof(SwarmRestoreRequest))]
[JsonSerializable(typeof(SwarmRestoreReply))]
[JsonSerializable(typeof(UnlockKeyReply))]
[JsonSerializable(typeof(SwarmSpec))]
[JsonSerializable(typeof(NodeSpec))]
[JsonSerializable(typeof(NodeUpdateRequest))]
[JsonSerializable(typeof(ServiceSpec))]
[JsonSerializable(typeof(Node))]
[JsonSerializable(typeof(IReadOnlyList<Node>))]
[JsonSerializable(typeof(HealthReply))]
[JsonSerializable(typeof(WatchedChanges))]
[JsonSerializable(typeof(Service))]
[JsonSerializable(typeof(IReadOnlyList<Service>))]
[JsonSerializable(typeof(ServiceUpdateReply))]
[JsonSerializable(typeof(JobRun))]
[JsonSerializable(typeof(ServiceTask))]
[JsonSerializable(typeof(Protocol.TaskLogsRequest))]
[JsonSerializable(typeof(Protocol.ArchiveQuery))]
[JsonSerializable(typeof(Protocol.ArchiveSummary))]
[JsonSerializable(typeof(IReadOnlyList<ServiceTask>))]
[JsonSerializable(typeof(Network))]
[JsonSerializable(typeof(IReadOnlyList<Network>))]
[JsonSerializable(typeof(NetworkConnectRequest))]
[JsonSerializable(typeof(NetworkCreateRequest))]
[JsonSerializable(typeof(NetworkDisconnectRequest))]
[JsonSerializable(typeof(NetworkCreateReply))]
[JsonSerializable(typeof(NetworkPruneReply))]
[JsonSerializable(typeof(StackSpec))]
[JsonSerializable(typeof(StackReply))]
[JsonSerializable(typeof(StackPreview))]
[JsonSerializable(typeof(IReadOnlyList<DeployStatus>))]
[JsonSerializable(typeof(RebalanceRun))]
[JsonSerializable(typeof(RebalancePreview))]
[JsonSerializable(typeof(RebalanceRequest))]
[JsonSerializable(typeof(WhatIfReport))]
[JsonSerializable(typeof(WhatIfSurvey))]
[JsonSerializable(typeof(TraceReport))]
[JsonSerializable(typeof(NetworkCheckReport))]
[JsonSerializable(typeof(Protocol.NetworkProbe))]
[JsonSerializable(typeof(Protocol.NetworkProbeResult))]
[JsonSerializable(typeof(IReadOnlyList<HistoryEntry>))]
[JsonSerializable(typeof(PayloadData))]
[JsonSerializable(typeof(IReadOnlyList<StackSummary>))]
[JsonSerializable(typeof(ProblemsReply))]
[JsonSerializable(typeof(ErrorReply))]
[JsonSerializable(typeof(CreatedReply))]
[JsonSerializable(typeof(IdReply))]
[JsonSerializable(typeof(ServiceCreateReply))]
[JsonSerializable(typeof(RegistryAuth))]
[JsonSerializable(typeof(IReadOnlyDictionary<string, RegistryAuth>))]
[JsonSerializable(typeof(RegistryLoginReply))]
[JsonSerializable(typeof(DistributionReply))]
[JsonSerializable(typeof(ContainerCreateRequest))]
[JsonSerializable(typeof(ContainerCreateReply))]
[JsonSerializable(typeof(ContainerInspect))]
[JsonSerializable(typeof(ContainerSummary))]
[JsonSerializable(typeof(IReadOnlyList<ContainerSummary>))]
[JsonSerializable(typeof(ContainerWaitReply))]
[JsonSerializable(typeof(ContainerTopReply))]
[JsonSerializable(typeof(ContainerStats))]
[JsonSerializable(typeof(ContainerUpdateRequest))]
[JsonSerializable(typeof(ContainerUpdateReply))]
[JsonSerializable(typeof(IReadOnlyList<FilesystemChange>))]
[JsonSerializable(typeof(BuildExtras))]
[JsonSerializable(typeof(ExecCreateRequest))]
[JsonSerializable(typeof(ExecStartRequest))]
[JsonSerializable(typeof(ExecInspect))]
[JsonSerializable(typeof(IReadOnlyList<InstalledPlugin>))]
[JsonSerializable(typeof(IReadOnlyList<PluginPrivilege>))]
[JsonSerializable(typeof(Volume))]
[JsonSerializable(typeof(VolumeCreateRequest))]
[JsonSerializable(typeof(Csi.VolumeUpdateRequest))]
[JsonSerializable(typeof(VolumeListReply))]
[JsonSerializable(typeof(VolumePruneReply))]
[JsonSerializable(typeof(VolumeOverview))]
[JsonSerializable(typeof(IReadOnlyList<VolumeOverview>))]
[JsonSerializable(typeof(VolumeMoveRequest))]
[JsonSerializable(typeof(VolumePromoteRequest))]
[JsonSerializable(typeof(VolumeRestoreRequest))]
[JsonSerializable(typeof(IReadOnlyList<Routes.RouteOverview>))]
[JsonSerializable(typeof(IReadOnlyList<Routes.RouteTraffic>))]
[JsonSerializable(typeof(Routes.AccessLogEntry))]
[JsonSerializable(typeof(ContainerPruneReply))]
[JsonSerializable(typeof(ImagePruneReply))]
[JsonSerializable(typeof(BuildPruneReply))]
[JsonSerializable(typeof(IReadOnlyList<NodePruneReport>))]
[JsonSerializable(typeof(Protocol.OnlyCopyQuery))]
[JsonSerializable(typeof(Protocol.OnlyCopyList))]
[JsonSerializable(typeof(Protocol.ServiceImagesQuery))]
[JsonSerializable(typeof(Protocol.ServiceImagesReply))]
[JsonSerializable(typeof(Protocol.ImageCheckRequest))]
[JsonSerializable(typeof(Protocol.ImageCheckReply))]
[JsonSerializable(typeof(Protocol.ImageFetchRequest))]
[JsonSerializable(typeof(Protocol.ImageLocationQuery))]
[JsonSerializable(typeof(DiskUsageReply))]
[JsonSerializable(typeof(IReadOnlyList<NodeStorage>))]
[JsonSerializable(typeof(UsageReport))]
[JsonSerializable(typeof(Secret))]
[JsonSerializable(typeof(SecretSpec))]
[JsonSerializable(typeof(IReadOnlyList<Secret>))]
[JsonSerializable(typeof(Config))]
[JsonSerializable(typeof(ConfigSpec))]
[JsonSerializable(typeof(IReadOnlyList<Config>))]
[JsonSerializable(typeof(ImageInspect))]
[JsonSerializable(typeof(IReadOnlyList<ImageSummary>))]
[JsonSerializable(typeof(IReadOnlyList<ImageDeleteItem>))]
[JsonSerializable(typeof(IReadOnlyList<ImageHistoryItem>))]
[JsonSerializable(typeof(IReadOnlyList<ImageSearchResult>))]
[JsonSerializable(typeof(ImageSearchResponse))]
[JsonSerializable(typeof(ManifestList))]
[JsonSerializable(typeof(ListedManifest))]
[JsonSerializable(typeof(VersionReply))]
[JsonSerializable(typeof(InfoReply))]
[JsonSerializable(typeof(EventMessage))]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, bool>>))]
[JsonSerializable(typeof(Dictionary<string, IReadOnlyList<string>>))]
[JsonSerializable(typeof(IReadOnlyList<string>))]
[JsonSerializable(typeof(IReadOnlyList<Ulimit>))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(IReadOnlyList<Users.ClusterUser>))]
[JsonSerializable(typeof(Alerts.AlertOverview))]
[JsonSerializable(typeof(Problems.ProblemOverview))]
[JsonSerializable(typeof(Problems.ProblemRequest))]
[JsonSerializable(typeof(Protocol.OneOffRequest))]
[JsonSerializable(typeof(Protocol.OneOffOrder))]
[JsonSerializable(typeof(Protocol.ForwardOrder))]
[JsonSerializable(typeof(StackEnv))]
[JsonSerializable(typeof(StackEnvChange))]
[JsonSerializable(typeof(Users.UserRequest))]
[JsonSerializable(typeof(Users.UserCredentials))]
[JsonSerializable(typeof(RegistrySpec))]
[JsonSerializable(typeof(RegistryStatus))]
[JsonSerializable(typeof(RegistryNodeStatus))]
[JsonSerializable(typeof(IReadOnlyList<RegistryNodeStatus>))]
[JsonSerializable(typeof(RegistryRemoveReply))]
[JsonSerializable(typeof(RegistryToken))]
[JsonSerializable(typeof(RegistryTokenReply))]
[JsonSerializable(typeof(IReadOnlyList<RegistryToken>))]
[JsonSerializable(typeof(IReadOnlyList<RegistryTag>))]
[JsonSerializable(typeof(Protocol.RegistryTable))]
[JsonSerializable(typeof(Protocol.ManifestQuery))]
[JsonSerializable(typeof(Protocol.ManifestReply))]
[JsonSerializable(typeof(Protocol.ManifestPut))]
[JsonSerializable(typeof(Protocol.ManifestRemove))]
[JsonSerializable(typeof(Protocol.ManifestChange))]
[JsonSerializable(typeof(Protocol.BlobQuery))]
[JsonSerializable(typeof(Protocol.BlobReply))]
[JsonSerializable(typeof(Protocol.NameQuery))]
[JsonSerializable(typeof(Protocol.NameReply))]
[JsonSerializable(typeof(Protocol.ContentQuery))]
[JsonSerializable(typeof(Protocol.ContentReply))]
[JsonSerializable(typeof(Protocol.PortCertificateRequest))]
[JsonSerializable(typeof(Protocol.PortCertificateReply))]
[JsonSerializable(typeof(Protocol.ReplicateRequest))]
[JsonSerializable(typeof(Protocol.RootRequest))]
[JsonSerializable(typeof(Protocol.RootReply))]
[JsonSerializable(typeof(Protocol.IssueRequest))]
[JsonSerializable(typeof(Protocol.RenewRequest))]
[JsonSerializable(typeof(Protocol.IssueReply))]
[JsonSerializable(typeof(Protocol.ConfirmRequest))]
[JsonSerializable(typeof(Protocol.ConfirmReply))]
[JsonSerializable(typeof(Protocol.SessionRequest))]
[JsonSerializable(typeof(Protocol.Assignments))]
[JsonSerializable(typeof(Protocol.ProxyChanges))]
[JsonSerializable(typeof(Protocol.HeartbeatRequest))]
[JsonSerializable(typeof(Protocol.HeartbeatReply))]
[JsonSerializable(typeof(Protocol.TaskStatusReport))]
[JsonSerializable(typeof(Protocol.TaskStatusReply))]
[JsonSerializable(typeof(Protocol.AttachRequest))]
[JsonSerializable(typeof(Protocol.AttachReply))]
[JsonSerializable(typeof(Protocol.FindNetworkRequest))]
[JsonSerializable(typeof(Protocol.FindNetworkReply))]
[JsonSerializable(typeof(Protocol.RepositoryLockRequest))]
[JsonSerializable(typeof(Protocol.RepositoryLockReply))]
[JsonSerializable(typeof(BackupSnapshotList))]
[JsonSerializable(typeof(SnapshotListRequest))]
[JsonSerializable(typeof(IReadOnlyList<BackupSnapshot>))]
[JsonSerializable(typeof(SwarmSnapshotRequest))]
[JsonSerializable(typeof(SwarmSnapshotReply))]
[JsonSerializable(typeof(Protocol.ProposeRequest))]
[JsonSerializable(typeof(Protocol.ProposeReply))]
[JsonSerializable(typeof(Protocol.AdmitRequest))]
[JsonSerializable(typeof(Protocol.AdmitReply))]
[JsonSerializable(typeof(Protocol.DialBackRequest))]
[JsonSerializable(typeof(Protocol.DialBackReply))]
[JsonSerializable(typeof(Protocol.LeaveRequest))]
[JsonSerializable(typeof(Protocol.LeaveReply))]
internal sealed partial class ModelJsonContext : JsonSerializerContext;
