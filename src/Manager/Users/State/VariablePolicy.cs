using System.Collections.Frozen;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>
/// Checks another client's deploy with the rights of the deployers whose stored variables it uses. Otherwise a variable such as the name of
/// an image would let a deployer change what only an admin may.
/// </summary>
internal static class VariablePolicy
{
    internal static List<Problem> Check(ClusterState before, Applied dryRun, DeployStack deploy)
    {
        var problems = new List<Problem>();
        var command = deploy with { Rules = ApplyRules.InForce(before) };
        foreach (var author in ListAuthors(before, deploy))
        {
            var authors = before.StackEnvs[deploy.Name].Authors!;
            var uses = deploy.Spec.VariableUses!.Where(use => authors.GetValueOrDefault(use.Name) == author.Name).ToList();
            foreach (var refusal in UserPolicy.Check(author, command, before, dryRun.State, dryRun.Changes))
            {
                if (uses.Find(use => Affects(use, refusal)) is { Name: var name })
                    problems.Add(refusal with { Message = Describe(deploy.Name, name, author.Name, refusal.Message) });
            }
        }

        return problems.Count == 0 ? [] : [.. problems, Question.AdviseForce()];
    }

    /// <summary>A user who was removed has no grants. No constraints apply, because the other client chooses the nodes.</summary>
    internal static IEnumerable<UserSpec> ListAuthors(ClusterState state, DeployStack deploy) =>
        from name in (deploy.Spec.VariableUses ?? [])
            .Select(use => state.StackEnvs.GetValueOrDefault(deploy.Name)?.Authors?.GetValueOrDefault(use.Name)).OfType<string>().Distinct()
        let user = state.UserNamed(name)?.User.Spec ?? new UserSpec { Name = name }
        where user.Role != UserRole.Admin
        select user with { Role = UserRole.Deployer, Stacks = [.. user.Stacks.Union([deploy.Name])], Constraints = null };

    /// <summary>For a caller of the API that does not say what the variables affect.</summary>
    internal static IEnumerable<string> Warn(ClusterState state, DeployStack deploy) =>
        from author in state.StackEnvs.GetValueOrDefault(deploy.Name)?.Authors ?? FrozenDictionary<string, string>.Empty
        where state.UserNamed(author.Value)?.User.Id != (deploy.UserId ?? "")
        group author.Key by author.Value into variables
        select $"WARNING: user {variables.Key} has set the stack's variables {string.Join(", ", variables)}, and this client does not "
            + "let the cluster check what they change";

    private static bool Affects(VariableUse use, Problem refusal) => (use.AffectsVolumes || refusal.Member != VolumeSettingPolicy.Member)
        && use.Objects.Any(name => $"{refusal.Where}.".StartsWith($"{name}.", StringComparison.Ordinal));

    private static string Describe(string stack, string variable, string author, string refusal) =>
        $"it depends on the variable {variable}, which user {author} has set, and that user may not make this change ({refusal}). "
        + $"Set the value yourself with \"orch stack env set {ShellQuoting.Quote(stack)} {variable}=VALUE\"";
}
