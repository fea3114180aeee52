using System.Text.Json.Serialization;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Users.State.Quotas;

/// <summary>A node's last measurement of the stacks under disk quotas. It counts while the node is down, too.</summary>
internal sealed record MeasuredStacks([property: JsonPropertyName("ID")] NodeId Id)
{
    public IReadOnlyList<StackDisk> Stacks { get; init => field = value ?? []; } = [];
}

/// <summary>
/// Counts a one-off command, which is no task, against its user's quota. The manager that holds the client's connection renews the lease.
/// The command ends with that connection, so a lease that expires belongs to no container.
/// </summary>
internal sealed record QuotaLease(string Container, string Stack, QuotaAmounts Amounts, DateTimeOffset Until)
{
    internal static readonly TimeSpan Duration = TimeSpan.FromMinutes(2);

    /// <summary>The leases with this one in place of its former version, and without the expired ones. Null if none is left.</summary>
    internal IReadOnlyList<QuotaLease>? AddTo(IReadOnlyList<QuotaLease>? leases, DateTimeOffset now) =>
        (leases ?? []).Where(other => other.Container != Container).Append(this).Where(lease => lease.Until > now).ToList()
            is [_, ..] left ? left : null;
}
