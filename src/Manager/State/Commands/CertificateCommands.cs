using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.Routes.State.Certificates;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Stores the leader's progress on certificates. A record that is no longer at the revision that it names is left alone.</summary>
internal sealed record EditCertificates : LeaderCommand
{
    /// <summary>A record with nothing but its host and revision deletes the stored one.</summary>
    public IReadOnlyList<SiteCertificate> Certificates { get; init => field = value ?? []; } = [];

    public AcmeAccount? Account { get; init; }
}

/// <summary>Sets the CA for private host names, unless another proposer came first.</summary>
/// <param name="Replaces">The id of the present CA; null for the first one.</param>
internal sealed record SetPrivateCa(PrivateCa Ca, string? Replaces) : Command;

/// <summary>Stores what the leader knows of the routes' address records.</summary>
internal sealed record SetAddressRecords(IReadOnlyList<AddressRecords> Changed, IReadOnlyList<string> Removed) : LeaderCommand
{
    public IReadOnlyList<AddressRecords> Changed { get; init => field = value ?? []; } = Changed ?? [];

    /// <summary>Host names.</summary>
    public IReadOnlyList<string> Removed { get; init => field = value ?? []; } = Removed ?? [];
}
