using Orchestrator.Daemon.Identity;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Raft.Storage.Keys;
using Orchestrator.Manager.State;
using Orchestrator.Runtime.State;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Network.State;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Csi;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The stored types: the JSON that one release writes and a later one reads. A new kind of file adds its root here.</summary>
internal static class StoredTypes
{
    /// <summary>The members of log entries and snapshots, which managers of different releases exchange.</summary>
    internal static List<StoredProperty> Replicated { get; } = StoredProperty.List(
        ("entry", StateJson.Command.Contract),
        ("snapshot", StateJson.SnapshotRecord.Contract));

    /// <summary>The members of a node's own files, which only the same release or a later one reads.</summary>
    internal static List<StoredProperty> Local { get; } = StoredProperty.List(
        ("agent-task", ModelJson.Type<TaskAssignment>().Contract),
        ("backup-header", BackupJson.BackupHeader.Contract),
        ("build-cache-step", BuildJson.CachedStep.Contract),
        ("container-config", ContainerJson.StoredContainer.Contract),
        ("container-state", ContainerJson.StoredState.Contract),
        ("csi-mount", CsiJson.CsiMount.Contract),
        ("host-network-notes", HostNetworkMetadataJson.DictionaryStringHostNetworkMetadata.Contract),
        ("image-index", OciContentJson.OciIndex.Contract),
        ("journal-keys", JournalKeysJson.StoredKeys.Contract),
        ("network-hold", NetworkJson.PluginHold.Contract),
        ("network-sandbox", NetworkJson.SandboxFile.Contract),
        ("network-services", NetworkJson.ServiceTable.Contract),
        ("network-tunnels", NetworkJson.TunnelTable.Contract),
        ("networks", NetworkJson.NetworksFile.Contract),
        ("node", NodeIdentityJson.NodeIdentity.Contract),
        ("plugin", ModelJson.Type<InstalledPlugin>().Contract),
        ("shim-exit", StateFileJson.ContainerExit.Contract),
        ("shim-launch", StateFileJson.LaunchRecord.Contract),
        ("shim-started", StateFileJson.StartedRecord.Contract),
        ("volume", VolumeJson.StoredVolume.Contract));
}
