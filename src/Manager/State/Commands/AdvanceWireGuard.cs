using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Commands;

/// <summary>Begins the next step of the cluster's encryption, if the stored one is the step before it.</summary>
internal sealed record AdvanceWireGuard(WireGuardStatus? Status) : LeaderCommand;
