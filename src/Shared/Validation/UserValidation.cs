using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Quotas;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the specs of users, and the hosts for their credentials.</summary>
public static class UserValidation
{
    private const int NameLength = 64;

    public static IReadOnlyList<Problem> Check(UserSpec spec)
    {
        List<Problem> problems = [];
        if (!IsName(spec.Name, "._-@") || spec.Name.Length > NameLength)
            problems.Add(new("Name", $"'{spec.Name}' is not a user's name: use up to {NameLength} letters, digits, '.', '_', '-' and '@'"));
        if (spec is { Role: UserRole.Deployer, Stacks.Count: 0 })
            problems.Add(new("Stacks", "a deployer needs at least one stack"));
        if (spec is { Role: not UserRole.Deployer, Stacks.Count: > 0 })
            problems.Add(new("Stacks", "only a deployer has stacks: viewers and admins see all of them"));
        if (spec is { Role: not UserRole.Deployer, Grants.Count: > 0 })
            problems.Add(new("Grants", "only a deployer has grants"));
        if (spec is { Role: not UserRole.Deployer, Constraints.Count: > 0 })
            problems.Add(new("Constraints", "only a deployer has constraints"));
        if (spec is { Role: not UserRole.Deployer, Quota: not null })
            problems.Add(new("Quota", "only a deployer has a quota"));
        problems.AddRange(QuotaResource.Check(spec.Quota));
        problems.AddRange(OidcValidation.Check(spec));
        foreach (var constraint in spec.Constraints ?? [])
        {
            if (PlacementConstraint.Parse(constraint, out var problem) is null)
                problems.Add(new("Constraints", problem));
        }

        problems.AddRange(spec.Stacks.Where(stack => !IsName(StackPattern.IsPattern(stack) ? stack[..^1] : stack, "._-"))
            .Select(stack => new Problem("Stacks", stack.Contains('*', StringComparison.Ordinal)
                ? $"'{stack}' is not a pattern of stacks: write the beginning of their names and one *, as in pr-*"
                : $"'{stack}' is not a stack's name: use letters, digits, '.', '_' and '-'")));
        problems.AddRange(spec.Grants.Select(UserGrants.Check).OfType<string>().Select(problem => new Problem("Grants", problem)));
        return problems;
    }

    public static IReadOnlyList<Problem> CheckHosts(IReadOnlyList<string> hosts) =>
    [
        .. hosts.Count > UserToken.MaxAddresses ? [new("Hosts", $"name at most {UserToken.MaxAddresses} hosts")] : (Problem[])[],
        .. hosts.Where(host => !IsHost(host))
            .Select(host => new Problem("Hosts", $"'{host}' is neither a host name nor an IP address: leave out scheme and port")),
    ];

    /// <summary>Whether a server's certificate can name it.</summary>
    public static bool IsHost(string host) => AddressText.TryRead(host, out _)
        || (host.Length <= 253 && host.Split('.').All(label => label.Length <= 63 && IsName(label, "-") && !label.EndsWith('-')));

    private static bool IsName(string text, string others) =>
        text.Length > 0 && char.IsAsciiLetterOrDigit(text[0])
        && text.All(c => char.IsAsciiLetterOrDigit(c) || others.Contains(c, StringComparison.Ordinal));
}
