using System.Collections.Immutable;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.ProjectFiles.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Manager.Users.State;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State.Tables;

/// <summary>
/// Registers the kinds of stored objects. Apply, snapshots, watchers and the waiting of loops all work from this list. A new kind needs an
/// entry here, and the members of <see cref="ClusterState"/> and <see cref="SnapshotRecord"/> that the entry names.
/// </summary>
/// <remarks>Tasks are not in the list: they have indexes and a snapshot record of their own (<see cref="TaskTable"/>).</remarks>
internal static class StoredKinds
{
    internal static readonly StoredKind<NodeId, Revocation> Revocations = new()
    {
        Key = r => r.NodeId, Get = state => state.Revocations, Set = (state, table) => state with { Revocations = table },
        ToRecord = r => new() { Revocation = r }, FromRecord = record => record.Revocation, Part = StateParts.Members,
    };

    internal static readonly StoredKind<NodeId, Node> Nodes = new()
    {
        Key = n => n.Id, Get = state => state.Nodes, Set = (state, table) => state with { Nodes = table },
        ToRecord = n => new() { Node = n }, FromRecord = record => record.Node, Part = StateParts.Members, IsWatched = true,
    };

    internal static readonly StoredKind<NodeId, MeasuredNode> MeasuredNodes = new()
    {
        Key = m => m.Id, Get = state => state.MeasuredNodes, Set = (state, table) => state with { MeasuredNodes = table },
        ToRecord = m => new() { MeasuredNode = m }, FromRecord = record => record.MeasuredNode, Part = StateParts.Work,
    };

    internal static readonly StoredKind<NodeId, MeasuredStacks> MeasuredStacks = new()
    {
        Key = m => m.Id, Get = state => state.MeasuredStacks, Set = (state, table) => state with { MeasuredStacks = table },
        ToRecord = m => new() { MeasuredStacks = m }, FromRecord = record => record.MeasuredStacks, Part = StateParts.None,
    };

    internal static readonly StoredKind<ServiceId, MeasuredService> MeasuredServices = new()
    {
        Key = m => m.Id, Get = state => state.MeasuredServices, Set = (state, table) => state with { MeasuredServices = table },
        ToRecord = m => new() { MeasuredService = m }, FromRecord = record => record.MeasuredService, Part = StateParts.Work,
    };

    internal static readonly StoredKind<NetworkId, Network> Networks = new()
    {
        Key = n => n.Id, Get = state => state.Networks, Set = (state, table) => state with { Networks = table },
        ToRecord = n => new() { Network = n }, FromRecord = record => record.Network, Part = StateParts.Work, IsWatched = true,
    };

    internal static readonly StoredKind<NetworkId, Network> LeavingNetworks = new()
    {
        Key = n => n.Id, Get = state => state.LeavingNetworks, Set = (state, table) => state with { LeavingNetworks = table },
        ToRecord = n => new() { LeavingNetwork = n }, FromRecord = record => record.LeavingNetwork, Part = StateParts.Work,
    };

    internal static readonly StoredKind<string, Attachment> Attachments = new()
    {
        Key = a => a.Key, Get = state => state.Attachments, Set = (state, table) => state with { Attachments = table },
        ToRecord = a => new() { Attachment = a }, FromRecord = record => record.Attachment, Part = StateParts.Work,
    };

    internal static readonly StoredKind<ulong, OneOffPermit> OneOffPermits = new()
    {
        Key = p => p.Index, Get = state => state.OneOffPermits, Set = (state, table) => state with { OneOffPermits = table },
        ToRecord = p => new() { OneOffPermit = p }, FromRecord = record => record.OneOffPermit,
    };

    internal static readonly StoredKind<string, StackEnv> StackEnvs = new()
    {
        Key = e => e.Stack, Get = state => state.StackEnvs, Set = (state, table) => state with { StackEnvs = table },
        ToRecord = e => new() { StackEnv = e }, FromRecord = record => record.StackEnv,
    };

    internal static readonly StoredKind<string, StackLifetime> Lifetimes = new()
    {
        Key = l => l.Stack, Get = state => state.Lifetimes, Set = (state, table) => state with { Lifetimes = table },
        ToRecord = l => new() { StackLifetime = l }, FromRecord = record => record.StackLifetime, Part = StateParts.Deploys,
    };

    internal static readonly StoredKind<string, StackMaintenance> Maintenances = new()
    {
        Key = m => m.Stack, Get = state => state.Maintenances, Set = (state, table) => state with { Maintenances = table },
        ToRecord = m => new() { StackMaintenance = m }, FromRecord = record => record.StackMaintenance, Part = StateParts.Work,
    };

    internal static readonly StoredKind<string, Secret> Secrets = new()
    {
        Key = s => s.Id, Get = state => state.Secrets, Set = (state, table) => state with { Secrets = table },
        ToRecord = s => new() { Secret = s }, FromRecord = record => record.Secret, Part = StateParts.Secrets, IsWatched = true,
    };

    internal static readonly StoredKind<string, StoredClusterVolume> ClusterVolumes = new()
    {
        Key = v => v.Id, Get = state => state.ClusterVolumes, Set = (state, table) => state with { ClusterVolumes = table },
        ToRecord = v => new() { ClusterVolume = v }, FromRecord = record => record.ClusterVolume,
        Part = StateParts.Work | StateParts.ClusterVolumes, IsWatched = true,
    };

    internal static readonly StoredKind<string, Config> Configs = new()
    {
        Key = c => c.Id, Get = state => state.Configs, Set = (state, table) => state with { Configs = table },
        ToRecord = c => new() { Config = c }, FromRecord = record => record.Config, Part = StateParts.Secrets, IsWatched = true,
    };

    internal static readonly StoredKind<ServiceId, Service> Services = new()
    {
        Key = s => s.Id, Get = state => state.Services, Set = (state, table) => state with { Services = table },
        ToRecord = s => new() { Service = s }, FromRecord = record => record.Service, Part = StateParts.Work | StateParts.Services,
        IsWatched = true,
    };

    internal static readonly StoredKind<ServiceId, RegistryLogin> RegistryLogins = new()
    {
        Key = l => l.ServiceId, Get = state => state.RegistryLogins, Set = (state, table) => state with { RegistryLogins = table },
        ToRecord = l => new() { RegistryLogin = l }, FromRecord = record => record.RegistryLogin,
        Part = StateParts.Work | StateParts.Images,
    };

    internal static readonly StoredKind<string, RetiredPayload> RetiredPayloads = new()
    {
        Key = r => r.Payload.Id, Get = state => state.RetiredPayloads, Set = (state, table) => state with { RetiredPayloads = table },
        ToRecord = r => new() { RetiredPayload = r }, FromRecord = record => record.RetiredPayload,
    };

    internal static readonly StoredKind<ServiceId, ServiceHistory> ServiceHistories = new()
    {
        Key = h => h.ServiceId, Get = state => state.ServiceHistories, Set = (state, table) => state with { ServiceHistories = table },
        ToRecord = h => new() { ServiceHistory = h }, FromRecord = record => record.ServiceHistory,
    };

    internal static readonly StoredKind<string, StackHistory> StackHistories = new()
    {
        Key = h => h.Name, Get = state => state.StackHistories, Set = (state, table) => state with { StackHistories = table },
        ToRecord = h => new() { StackHistory = h }, FromRecord = record => record.StackHistory,
    };

    internal static readonly StoredKind<string, StoredDeploy> Deploys = new()
    {
        Key = d => d.Name, Get = state => state.Deploys, Set = (state, table) => state with { Deploys = table },
        ToRecord = d => new() { StoredDeploy = d }, FromRecord = record => record.StoredDeploy,

        Part = StateParts.Deploys | StateParts.Images | StateParts.Work,
    };

    internal static readonly StoredKind<string, StoredMounts> Mounts = new()
    {
        Key = m => m.Stack, Get = state => state.Mounts, Set = (state, table) => state with { Mounts = table },
        ToRecord = m => new() { StoredMounts = m }, FromRecord = record => record.StoredMounts,
    };

    internal static readonly StoredKind<string, OwnedVolume> Volumes = new()
    {
        Key = v => v.Name, Get = state => state.Volumes, Set = (state, table) => state with { Volumes = table },
        ToRecord = v => new() { OwnedVolume = v }, FromRecord = record => record.OwnedVolume,
        Part = StateParts.Work | StateParts.Images, IsWatched = true,
    };

    internal static readonly StoredKind<int, RebalanceRun> Rebalances = new()
    {
        Key = _ => 0, Get = state => state.Rebalances, Set = (state, table) => state with { Rebalances = table },
        ToRecord = r => new() { Rebalance = r }, FromRecord = record => record.Rebalance, Part = StateParts.Work, IsWatched = true,
    };

    internal static readonly StoredKind<string, SiteCertificate> SiteCertificates = new()
    {
        Key = c => c.Host, Get = state => state.SiteCertificates, Set = (state, table) => state with { SiteCertificates = table },
        ToRecord = c => new() { SiteCertificate = c }, FromRecord = record => record.SiteCertificate, Part = StateParts.Certificates,
    };

    internal static readonly StoredKind<string, AddressRecords> AddressRecords = new()
    {
        Key = r => r.Host, Get = state => state.AddressRecords, Set = (state, table) => state with { AddressRecords = table },
        ToRecord = r => new() { AddressRecords = r }, FromRecord = record => record.AddressRecords, Part = StateParts.Certificates,
    };

    internal static readonly StoredKind<string, AcmeAccount> AcmeAccounts = new()
    {
        Key = a => a.Directory, Get = state => state.AcmeAccounts, Set = (state, table) => state with { AcmeAccounts = table },
        ToRecord = a => new() { AcmeAccount = a }, FromRecord = record => record.AcmeAccount, Part = StateParts.Certificates,
    };

    internal static readonly StoredKind<string, PrivateCa> PrivateCas = new()
    {
        Key = c => c.Id, Get = state => state.PrivateCas, Set = (state, table) => state with { PrivateCas = table },
        ToRecord = c => new() { PrivateCa = c }, FromRecord = record => record.PrivateCa, Part = StateParts.Certificates,
    };

    internal static readonly StoredKind<string, Alert> Alerts = new()
    {
        Key = a => a.Key, Get = state => state.Alerts, Set = (state, table) => state with { Alerts = table },
        ToRecord = a => new() { Alert = a }, FromRecord = record => record.Alert, IsWatched = true,
    };

    internal static readonly StoredKind<string, ProblemRecord> ProblemRecords = new()
    {
        Key = r => r.Key, Get = state => state.ProblemRecords, Set = (state, table) => state with { ProblemRecords = table },
        ToRecord = r => new() { ProblemRecord = r }, FromRecord = record => record.ProblemRecord, IsWatched = true,
    };

    internal static readonly StoredKind<ulong, Notification> Notifications = new()
    {
        Key = n => n.Number, Get = state => state.Notifications, Set = (state, table) => state with { Notifications = table },
        ToRecord = n => new() { Notification = n }, FromRecord = record => record.Notification, Part = StateParts.Notifications,
    };

    internal static readonly StoredKind<int, ImageCheck> ImageChecks = new()
    {
        Key = _ => 0, Get = state => state.ImageChecks, Set = (state, table) => state with { ImageChecks = table },
        ToRecord = c => new() { ImageCheck = c }, FromRecord = record => record.ImageCheck,
    };

    internal static readonly StoredKind<int, CommandPart> CommandParts = new()
    {
        Key = p => p.Number, Get = state => state.CommandParts, Set = (state, table) => state with { CommandParts = table },
        ToRecord = p => new() { CommandPart = p }, FromRecord = record => record.CommandPart,
    };

    internal static readonly StoredKind<string, StoredUser> Users = new()
    {
        Key = u => u.User.Id, Get = state => state.Users, Set = (state, table) => state with { Users = table },
        ToRecord = u => new() { User = u }, FromRecord = record => record.User, Part = StateParts.Members,
    };

    internal static readonly StoredKind<string, UserAuthority> UserAuthorities = new()
    {
        Key = a => a.Id, Get = state => state.UserAuthorities, Set = (state, table) => state with { UserAuthorities = table },
        ToRecord = a => new() { UserAuthority = a }, FromRecord = record => record.UserAuthority, Part = StateParts.Members,
    };

    internal static readonly StoredKind<string, ReplicatedImage> Images = new()
    {
        Key = i => i.Name, Get = state => state.Images, Set = (state, table) => state with { Images = table },
        ToRecord = i => new() { ReplicatedImage = i }, FromRecord = record => record.ReplicatedImage, Part = StateParts.Images,
    };

    internal static readonly StoredKind<string, Ownership> Owners = new()
    {
        Key = o => o.Key, Get = state => state.Owners, Set = (state, table) => state with { Owners = table },
        ToRecord = o => new() { Ownership = o }, FromRecord = record => record.Ownership,
    };

    internal static readonly StoredKind<string, UserUse> UserUses = new()
    {
        Key = u => u.UserId, Get = state => state.UserUses, Set = (state, table) => state with { UserUses = table },
        ToRecord = u => new() { UserUse = u }, FromRecord = record => record.UserUse,
    };

    /// <summary>In the order of a snapshot.</summary>
    internal static readonly ImmutableArray<StoredKind> All =
    [
        Revocations, Nodes, Networks, LeavingNetworks, Attachments, Secrets, Configs, Services, RegistryLogins, CommandParts,
        RetiredPayloads, ServiceHistories, StackHistories, Volumes, ClusterVolumes, SiteCertificates, AcmeAccounts, PrivateCas, Rebalances,
        Users, UserAuthorities, Alerts, Notifications, Images, ProblemRecords, OneOffPermits, StackEnvs, Deploys, Maintenances, Owners,
        UserUses, AddressRecords, Mounts, MeasuredNodes, MeasuredServices, Lifetimes, ImageChecks, MeasuredStacks,
    ];
}
