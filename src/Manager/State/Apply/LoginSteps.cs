using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.State.Apply;

/// <summary>
/// The registry logins of services. They follow the specs: a service has one for its spec and one for its previous spec, and its history
/// has those of earlier versions.
/// </summary>
internal static class LoginSteps
{
    /// <summary>Null keeps the present credentials. Equal ones keep their id, so that nodes do not get them again.</summary>
    internal static void Set(Draft draft, ServiceId service, RegistryAuth? credentials)
    {
        var stored = draft.Logins.GetValueOrDefault(service);
        if (credentials is not null && stored?.Credentials != credentials)
            draft.Put(StoredKinds.RegistryLogins,
                new RegistryLogin(service, $"{service}@{draft.Version.Index}", credentials) { Previous = stored?.Previous });
    }

    /// <summary>
    /// The service's login becomes the previous one, if its spec does. It also stays in use, unless only an earlier one fits the image.
    /// Except in a rollback, call it before the spec is replaced, because that changes the tasks that it reads.
    /// </summary>
    /// <param name="service">The service before its update.</param>
    internal static void Update(Draft draft, Service service, ServiceSpec next, bool isRollback = false)
    {
        if (!draft.Has(ApplyChanges.PreviousLogins) || !draft.Logins.TryGetValue(service.Id, out var login)
            || UpdateSteps.Continues(draft, service, next))
            return;
        var fitting = login.For(service, next.TaskTemplate) ?? RegistryLogin.FromHistory(draft.State, service.Id, next.TaskTemplate);
        var previous = !isRollback && UpdateSteps.OvertakesUnproven(draft, service, next) ? login.Previous : login.Current(service);
        draft.Put(StoredKinds.RegistryLogins, (fitting ?? login.Current(service)) with { Previous = previous });
    }

    /// <summary>The login of the previous spec's version comes back. If the history does not have it, the two logins are swapped.</summary>
    /// <param name="service">The service before its rollback.</param>
    internal static void RollBack(Draft draft, Service service)
    {
        if (!draft.Has(ApplyChanges.PreviousLogins) || !draft.Logins.TryGetValue(service.Id, out var login))
            return;
        draft.Put(StoredKinds.RegistryLogins, (login.Previous ?? login.Current(service)) with { Previous = login.Current(service) });
        var revisions = draft.State.ServiceHistories.GetValueOrDefault(service.Id)?.Revisions ?? [];
        Set(draft, service.Id, revisions.LastOrDefault(r => SpecEquivalence.IsSame(r.Spec, service.PreviousSpec!))?.Login);
    }
}
