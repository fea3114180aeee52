using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Dashboard;

/// <summary>The login of one browser.</summary>
/// <param name="Token">The token of its user. Null: it has the rights of the command's own client.</param>
internal sealed record BrowserSession(string? Token)
{
    /// <summary>Null: it lasts as long as the command, and no manager knows it.</summary>
    internal DashboardSession? Sealed { get; init; }

    /// <summary>Completes at the logout, which ends the session's open calls.</summary>
    internal TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
