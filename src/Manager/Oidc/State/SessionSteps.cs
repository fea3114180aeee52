using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Oidc;

namespace Orchestrator.Manager.Oidc.State;

/// <summary>Applies the logins and logouts of single sign-on.</summary>
internal static class SessionSteps
{
    /// <summary>A further login ends the person's oldest session, and never another person's.</summary>
    internal const int MaxOfPerson = 10;

    internal static void Begin(Draft draft, BeginSession command)
    {
        var stored = draft.State.Users.GetValueOrDefault(command.Id);
        var isAsChecked = stored?.User.Version.Index == command.Version && draft.Swarm?.Spec.Oidc?.Registration == command.Registration;
        if (stored is null || !isAsChecked)
        {
            draft.Refuse(RefusalKind.Conflict, "the user or the provider was changed during the login: log in again");
            return;
        }

        var byOwner = (stored.Login.Sessions ?? []).Where(session => session.Until > draft.At).Append(command.Session)
            .ToLookup(session => session.Person == command.Session.Person);
        Put(draft, stored, [.. byOwner[false], .. byOwner[true].TakeLast(MaxOfPerson)]);
        Record(draft, stored, "login");
    }

    internal static void End(Draft draft, EndSession command)
    {
        if (draft.State.Users.GetValueOrDefault(command.Id) is not { Login.Sessions: { } sessions } stored)
            return;
        Put(draft, stored, [.. sessions.Where(session => session.TokenHash != command.TokenHash)]);
        Record(draft, stored, "logout");
    }

    /// <summary>Follows a change of the cluster's settings.</summary>
    internal static void EndAllOfFormerProvider(Draft draft, OidcConfig? former)
    {
        if (former?.Registration != draft.Swarm?.Spec.Oidc?.Registration)
            EndAll(draft);
    }

    internal static void EndAll(Draft draft)
    {
        foreach (var stored in draft.State.Users.Values.Where(stored => stored.Login.Sessions is not null))
            Put(draft, stored, []);
    }

    /// <summary>A user of the provider has no lasting credentials, and its sessions end when other people are meant.</summary>
    internal static UserLogin ReviseLogin(StoredUser? before, StoredUser next)
    {
        var (old, spec) = (before?.User.Spec, next.User.Spec);
        var login = spec.UsesOidc ? next.Login with { TokenHash = "", CertificateHash = "" } : next.Login;
        return (old?.Oidc, old?.OidcGroup) == (spec.Oidc, spec.OidcGroup) ? login : login with { Sessions = null };
    }

    private static void Put(Draft draft, StoredUser stored, List<UserSession> sessions) =>
        draft.Put(StoredKinds.Users, stored with { Login = stored.Login with { Sessions = sessions.Count == 0 ? null : sessions } });

    private static void Record(Draft draft, StoredUser stored, string action) =>
        draft.RecordChange(new ClientAction("user", action, stored.User.Id, stored.User.Spec.Name));
}
