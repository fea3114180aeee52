namespace Orchestrator.Shared.Model.Users;

/// <summary>The response of <c>GET /orch/whoami/scope</c>: the objects that a deployer may change now. Empty for other roles.</summary>
public sealed record UserScope
{
    /// <summary>Those that it was given by name, and the previews that its patterns cover.</summary>
    public IReadOnlyList<string> Stacks { get; init => field = value ?? []; } = [];

    /// <summary>The names of the volumes that it may back up and restore.</summary>
    public IReadOnlyList<string> Volumes { get; init => field = value ?? []; } = [];

    /// <summary>The ids of its stacks' services that have more rights than it has. It may only read and remove them.</summary>
    public IReadOnlyList<string> RestrictedServices { get; init => field = value ?? []; } = [];

    /// <summary>The ids of its stacks' secrets that open backups. It may not replace them.</summary>
    public IReadOnlyList<string> RestrictedSecrets { get; init => field = value ?? []; } = [];
}
