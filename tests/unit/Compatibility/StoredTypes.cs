using Orchestrator.Daemon.Identity;
using Orchestrator.Manager.Raft.Storage.Keys;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Backups;
using Orchestrator.Runtime.State;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Api;
using Orchestrator.Worker.Build;
using Orchestrator.Worker.Containers;
using Orchestrator.Worker.Csi;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Network.State;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The stored types: the JSON that one release writes and a later one reads. A new kind of file adds its root here.</summary>
internal static class StoredTypes
{
    /// <summary>The members of log entries and snapshots, which managers of different releases exchange.</summary>
    internal static List<StoredProperty> Replicated { get; } = StoredProperty.List(
        ("entry", StateJson.Command),
        ("snapshot", StateJson.Record));

    /// <summary>The members of a node's own files, which only the same release or a later one reads.</summary>
    internal static List<StoredProperty> Local { get; } = StoredProperty.List(
        ("agent-task", ModelJson.TypeInfo<TaskAssignment>()),
        ("backup-header", BackupJson.Default.BackupHeader),
        ("build-cache-step", BuildJson.Default.CachedStep),
        ("container-config", ContainerJson.Default.StoredContainer),
        ("container-state", ContainerJson.Default.StoredState),
        ("csi-mount", CsiJson.Default.CsiMount),
        ("host-network-notes", HostNetworkMetadataJson.Default.DictionaryStringHostNetworkMetadata),
        ("image-index", OciContentJson.Default.OciIndex),
        ("journal-keys", JournalKeysJson.Default.StoredKeys),
        ("network-hold", NetworkJson.Default.PluginHold),
        ("network-sandbox", NetworkJson.Default.SandboxFile),
        ("network-services", NetworkJson.Default.ServiceTable),
        ("network-tunnels", NetworkJson.Default.TunnelTable),
        ("networks", NetworkJson.Default.NetworksFile),
        ("node", NodeIdentityJson.Default.NodeIdentity),
        ("plugin", ModelJson.TypeInfo<InstalledPlugin>()),
        ("shim-exit", StateFileJson.Default.ContainerExit),
        ("shim-launch", StateFileJson.Default.LaunchRecord),
        ("shim-started", StateFileJson.Default.StartedRecord),
        ("volume", VolumeJson.Default.StoredVolume));
}
