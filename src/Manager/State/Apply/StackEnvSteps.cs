using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the changes of a stack's variables. No refusal and no audit record has a value.</summary>
internal static class StackEnvSteps
{
    internal const string SetAction = "env-set";

    /// <summary>They are stored at once, also if a migration then fails: a database of an early step has its password already.</summary>
    internal static void Set(Draft draft, DeployStack command)
    {
        if (command.Spec.Variables is [_, ..] variables)
            Change(draft, new(command.Name, new() { Set = variables }) { At = command.At, UserId = command.UserId });
    }

    internal static void Change(Draft draft, ChangeStackEnv command)
    {
        var (stack, variables) = (command.Stack, new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (var variable in (draft.State.StackEnvs.GetValueOrDefault(stack)?.Env ?? []).Concat(command.Change.Set))
            variables[variable.Split('=', 2)[0]] = variable;
        foreach (var name in command.Change.Remove.Distinct(StringComparer.Ordinal))
        {
            if (!variables.Remove(name))
                draft.Refuse(RefusalKind.NotFound, $"stack {stack} has no variable {name.Split('=', 2)[0]}");
        }

        if (variables.Count > StackEnv.MaxVariables)
            draft.Refuse(RefusalKind.Invalid, $"stack {stack} would have more than {StackEnv.MaxVariables} variables");
        if (variables.Values.Sum(variable => (long)variable.Length) > StackEnv.MaxCharacters)
        {
            draft.Refuse(RefusalKind.Invalid,
                $"the variables of stack {stack} would be larger than {StackEnv.MaxCharacters >> 10} KiB: use a secret or a config");
        }

        var authors = ListAuthors(draft, command);
        if (authors?.Count > 2 * StackEnv.MaxVariables)
            draft.Refuse(RefusalKind.Invalid, $"deployers have set and removed more than {2 * StackEnv.MaxVariables} variables of stack {stack}");
        var next = new StackEnv { Stack = stack, Env = [.. variables.Values], Authors = authors, IsUnused = FindUnused(draft, stack) };
        if (variables.Count == 0 && authors is null)
            draft.Remove(StoredKinds.StackEnvs, stack);
        else
            draft.Put(StoredKinds.StackEnvs, next);
        draft.RecordChange(new ClientAction("stack", command.Change.Set.Count > 0 ? SetAction : "env-remove", stack, stack));
    }

    private static bool? FindUnused(Draft draft, string stack)
    {
        if (draft.State.StackEnvs.GetValueOrDefault(stack) is { Env.Count: > 0 } stored)
            return stored.IsUnused;
        return draft.Has(ApplyChanges.Previews) && !draft.ServiceIndex.InStack(stack).Any() ? true : null;
    }

    /// <summary>A removal has an author too: the file then takes a default in place of an admin's value.</summary>
    private static SortedDictionary<string, string>? ListAuthors(Draft draft, ChangeStackEnv command)
    {
        if (!draft.Has(ApplyChanges.ChangePlans))
            return null;
        var stored = draft.State.StackEnvs.GetValueOrDefault(command.Stack)?.Authors?.ToDictionary() ?? [];
        var authors = new SortedDictionary<string, string>(stored, StringComparer.Ordinal);
        var user = draft.State.Users.GetValueOrDefault(command.UserId ?? "")?.User.Spec;
        foreach (var name in command.Change.Set.Select(variable => variable.Split('=', 2)[0]).Concat(command.Change.Remove))
        {
            if (user is { Role: UserRole.Deployer })
                authors[name] = user.Name;
            else
                authors.Remove(name);
        }

        return authors.Count > 0 ? authors : null;
    }
}
