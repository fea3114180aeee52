using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Decides about the account, which all names share.</summary>
internal static class AccountPlan
{
    internal static AcmeAccount? Find(ClusterState state) =>
        state.Swarm?.Spec.Acme is { } config ? state.AcmeAccounts.GetValueOrDefault(config.Directory) : null;

    internal static string? Email(AcmeConfig config) => string.IsNullOrEmpty(config.Email) ? null : config.Email;

    /// <summary>Whether orders can go on. Otherwise the account has to be registered first, which also tests the authority.</summary>
    internal static bool IsReady(ClusterState state) =>
        Find(state) is { Url: not null, Failure: null } account && account.Email == Email(state.Swarm!.Spec.Acme!);

    /// <summary>The account after a step for a name.</summary>
    internal static AcmeAccount AfterStep(
        AcmeAccount account, CertificateStep step, AcmeException? failure, ulong index, DateTimeOffset now)
    {
        // Steps that were under way together count as one failure.
        if (failure is { Fault: AcmeFault.Unavailable } && account.Failure is null)
            return RetryPlan.Fail(account, failure, index, now);

        // The registration shows whether the authority has lost or deactivated the account.
        if (failure is { IsAccountUnknown: true } or { ProblemType: "unauthorized" })
            return account with { Url = null };
        return step == CertificateStep.Begin && failure is null
            ? account with { BudgetFullAt = RateBudget.NewOrders.Spend(account.BudgetFullAt, now) }
            : account;
    }
}
