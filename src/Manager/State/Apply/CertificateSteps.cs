using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State.Apply;

/// <summary>An event of a host name's certificate. Watchers get only this record, which has no key.</summary>
/// <param name="Name">The host name, or the authority's directory if the failure concerns all names.</param>
internal sealed record CertificateEvent(string Action, string Name, DateTimeOffset? NotAfter = null, string? Error = null);

/// <summary>Applies the commands for the certificates of routes.</summary>
internal static class CertificateSteps
{
    internal static void Edit(Draft draft, EditCertificates command)
    {
        foreach (var planned in command.Certificates)
        {
            var stored = draft.State.SiteCertificates.GetValueOrDefault(planned.Host);
            if ((stored?.Revision ?? 0) != planned.Revision)
                continue;
            if (planned == new SiteCertificate { Host = planned.Host, Revision = planned.Revision })
                draft.Remove(StoredKinds.SiteCertificates, planned.Host);
            else
                draft.Put(StoredKinds.SiteCertificates, planned with { Revision = draft.Version.Index });
            foreach (var happened in Events(stored, planned))
                draft.RecordChange(happened);
        }

        if (command.Account is { } account)
            Edit(draft, account);
    }

    internal static void SetCa(Draft draft, SetPrivateCa command)
    {
        if (draft.State.PrivateCa?.Id != command.Replaces)
            return;
        if (command.Replaces is { } former)
            draft.Remove(StoredKinds.PrivateCas, former);
        draft.Put(StoredKinds.PrivateCas, command.Ca);
    }

    private static void Edit(Draft draft, AcmeAccount planned)
    {
        var stored = draft.State.AcmeAccounts.GetValueOrDefault(planned.Directory);
        if ((stored?.Revision ?? 0) != planned.Revision)
            return;
        draft.Put(StoredKinds.AcmeAccounts, planned with { Revision = draft.Version.Index });
        if (planned.Failure is { } failure && failure.Message != stored?.Failure?.Message)
            draft.RecordChange(new CertificateEvent("fail", planned.Directory, Error: failure.Message));
    }

    private static IEnumerable<CertificateEvent> Events(SiteCertificate? before, SiteCertificate after)
    {
        if (after.Issued is { } issued && issued.Chain != before?.Issued?.Chain)
            yield return new(before?.Issued is null ? "issue" : "renew", after.Host, issued.NotAfter);
        if (after.Failure is { } failure && failure.At != before?.Failure?.At)
            yield return new("fail", after.Host, after.Issued?.NotAfter, failure.Message);
        if (after.Alert is { } alert && alert != before?.Alert)
            yield return new(alert.IsExpired ? "expired" : "expiring", after.Host, alert.NotAfter);
    }
}
