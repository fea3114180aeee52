using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the changes of a stack's variables. No refusal and no audit record has a value.</summary>
internal static class StackEnvSteps
{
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

        if (variables.Count == 0)
            draft.Remove(StoredKinds.StackEnvs, stack);
        else
            draft.Put(StoredKinds.StackEnvs, new StackEnv { Stack = stack, Env = [.. variables.Values] });
        draft.RecordChange(new ClientAction("stack", command.Change.Set.Count > 0 ? "env-set" : "env-remove", stack, stack));
    }
}
