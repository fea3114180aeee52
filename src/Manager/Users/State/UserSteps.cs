using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>Applies the commands that change users, and checks the commands that users make.</summary>
internal static class UserSteps
{
    internal static void Apply(Draft draft, UserCommand command)
    {
        switch (command)
        {
            case CreateUser create: Create(draft, create); break;
            case UpdateUser update when Find(draft, update.Id) is { } stored: Update(draft, stored, update); break;
            case RotateUser rotate when Find(draft, rotate.Id) is { } old: Put(draft, old, old with { Login = rotate.Login }); break;
            case LogOutUser logout when Find(draft, logout.Id) is { } stored:
                draft.Put(StoredKinds.Users, stored with { Login = stored.Login.WithLogout(logout.Session) });
                break;
            case SetQuotaLease set when Find(draft, set.Id) is { } stored: PutLease(draft, stored, set.Lease); break;
            case RemoveUser remove when Find(draft, remove.Id) is { } stored: Remove(draft, stored); break;
            default: break; // Find has refused it
        }
    }

    /// <summary>Refuses the command if its user may not make it. An entry of this release has the leader's verdict instead.</summary>
    /// <param name="before">The state before the entry.</param>
    internal static void RefuseDenied(Draft draft, ClusterState before, Command command)
    {
        if (command.IsDryRun && !RightsFence.NeedsVerdict(before, command) && ReferencePolicy.Concerns(before, command))
        {
            foreach (var refusal in ReferencePolicy.Check(before, draft.State))
                draft.Refuse(RefusalKind.Conflict, refusal);
        }

        if (command.UserId is null)
            return;
        if (before.Users.GetValueOrDefault(command.UserId)?.User.Spec is not { } user)
        {
            draft.Refuse(RefusalKind.Denied, "the user was removed");
            return;
        }

        if (RightsFence.IsInForce(command.Rules) && !command.IsDryRun)
            return;
        var problems = LifetimeRights.Refuse(before, user, command) is { } denial
            ? [new("", denial)]
            : UserPolicy.Check(user, command, before, draft.State, draft.Changes());
        if (command.IsDryRun && problems.Count == 0 && draft.Refused is null)
            problems = QuotaPolicy.Check(command.UserId, command, before, draft.State);
        if (command.IsDryRun && draft.Refused is not null)
            problems = problems.ConvertAll(UserGrants.WithoutAdvice);
        foreach (var problem in problems)
            draft.Refuse(RefusalKind.Denied, problem.Message, problem.Where);
    }

    internal static void PutLease(Draft draft, StoredUser stored, QuotaLease lease) =>
        draft.Put(StoredKinds.Users, stored with { Leases = lease.AddTo(stored.Leases, draft.At) });

    private static void Create(Draft draft, CreateUser command)
    {
        if (draft.State.UserNamed(command.Spec.Name) is not null || draft.State.Users.ContainsKey(command.Id))
            draft.Refuse(RefusalKind.Conflict, $"user {command.Spec.Name} already exists");
        if (draft.State.UserAuthority is { } present && present.Id != command.Authority.Id)
            draft.Refuse(RefusalKind.Conflict, "another first user was created at the same time: try again");
        draft.Put(StoredKinds.UserAuthorities, command.Authority);
        Put(draft, null, new(new ClusterUser { Id = command.Id, CreatedAt = draft.At, Spec = command.Spec }, command.Login));
    }

    private static void Update(Draft draft, StoredUser stored, UpdateUser command)
    {
        var (name, version) = (stored.User.Spec.Name, stored.User.Version.Index);
        if (version != command.Version)
            draft.Refuse(RefusalKind.OutOfSequence, $"update out of sequence: user {name} is at version {version}, not {command.Version}");
        if (name != command.Spec.Name)
            draft.Refuse(RefusalKind.Invalid, $"renaming users is not supported: {name} can't become {command.Spec.Name}", "Name");
        Put(draft, stored, stored with { User = stored.User with { Spec = command.Spec } });
    }

    private static void Remove(Draft draft, StoredUser stored)
    {
        draft.Remove(StoredKinds.Users, stored.User.Id);
        draft.Remove(StoredKinds.UserUses, stored.User.Id);
        draft.RecordChange(stored.User, null);
        if (draft.State is { Users.Count: 0, UserAuthority: { } authority })
            draft.Remove(StoredKinds.UserAuthorities, authority.Id);
    }

    private static void Put(Draft draft, StoredUser? before, StoredUser next)
    {
        next = next with
        {
            User = next.User with { Version = draft.Version, UpdatedAt = draft.At }, Login = SessionSteps.ReviseLogin(before, next),
        };
        draft.Put(StoredKinds.Users, next);
        draft.RecordChange(before?.User, next.User);
    }

    private static StoredUser? Find(Draft draft, string id)
    {
        var stored = draft.State.Users.GetValueOrDefault(id);
        if (stored is null)
            draft.Refuse(RefusalKind.NotFound, $"user {id} not found");
        return stored;
    }
}
