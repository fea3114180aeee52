namespace Orchestrator.Manager.State;

/// <summary>The parts of the state that a loop depends on: it wakes only when one of them changes.</summary>
[Flags]
internal enum StateParts
{
    None = 0,

    /// <summary>The swarm, its security, its nodes and users, revoked certificates, and the settings and tokens of its registry.</summary>
    Members = 1,

    /// <summary>Services, tasks, networks, owned volumes, manually attached containers, registry credentials and measurements.</summary>
    Work = 2,

    /// <summary>Secrets and configs.</summary>
    Secrets = 4,

    /// <summary>The cluster volumes, which are also part of <see cref="Work"/>.</summary>
    ClusterVolumes = 8,

    /// <summary>The certificates of routes, the accounts at their authorities, and the private CA.</summary>
    Certificates = 16,

    /// <summary>Services without their tasks. They are also part of <see cref="Work"/>.</summary>
    Services = 32,

    /// <summary>The notifications that wait for their receivers.</summary>
    Notifications = 64,

    /// <summary>The locations of images, and the owned volumes and registry credentials by which standbys get theirs.</summary>
    Images = 128,

    /// <summary>The deploys of stacks.</summary>
    Deploys = 256,
}
