namespace Orchestrator.Shared.Http;

/// <summary>The right that a route of the API requires of its caller. An admin has all of them.</summary>
public enum Permission
{
    /// <summary>Admins only. The choice for every route that reaches a host, a credential or the cluster's settings.</summary>
    Admin,

    /// <summary>Every role. The response says nothing about any stack.</summary>
    Basic,

    /// <summary>Every role. The route reads objects of stacks, and gives a deployer only those of its own.</summary>
    ReadStack,

    /// <summary>Viewers. The route reads across all stacks or about a host, and returns no secret and no file.</summary>
    ReadCluster,

    /// <summary>Deployers. The route changes objects of the caller's stacks.</summary>
    Deploy,

    /// <summary>Deployers. The route runs programs in a container of the caller's stacks, or reads or writes its files.</summary>
    Exec,

    /// <summary>Deployers. The route builds, reads or pushes images that are named after the caller's stacks.</summary>
    Build,
}
