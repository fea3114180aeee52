using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks settings and tokens of the cluster's registry. Returns every problem at once.</summary>
public static class RegistryValidation
{
    private const int MaxCopies = 9;
    private const int MaxNames = 100;
    private const int MaxMirrors = 20;
    private const int MaxTokenNameLength = 200;

    public static IReadOnlyList<Problem> Check(RegistrySpec spec)
    {
        var found = new ProblemCollector();
        found.When(spec.Port is < 1 or > 65535, "Port", $"port {spec.Port} is outside of 1 to 65535");
        found.When(spec.Copies is < 1 or > MaxCopies, "Copies", $"{spec.Copies} copies are outside of 1 to {MaxCopies}");
        found.When(spec.Names.Count > MaxNames, "Names", $"{spec.Names.Count} names are too many: at most {MaxNames}");
        foreach (var name in spec.Names.Where(n => Uri.CheckHostName(n) == UriHostNameType.Unknown))
            found.Add("Names", $"'{name}' is neither a host's name nor an address");
        found.When(
            spec.Route is { } host && !(HostNames.IsValid(host) && HostNames.AllowsTls(host) && !HostNames.IsWildcard(host)), "Route",
            $"'{ControlCharacters.Escape(spec.Route ?? "")}' is not a host name in lower case, such as registry.shop.example");
        found.When(spec.Mirrors.Count > MaxMirrors, "Mirrors", $"{spec.Mirrors.Count} mirrors are too many: at most {MaxMirrors}");
        foreach (var mirror in spec.Mirrors)
            Check(mirror, found);
        foreach (var twice in spec.Mirrors.GroupBy(m => m.Folder, StringComparer.Ordinal).Where(g => g.Count() > 1))
            found.Add("Mirrors", $"{twice.Key} is there more than once");
        return found.Problems;
    }

    private static void Check(RegistryMirror mirror, ProblemCollector found)
    {
        found.When(
            !ImageReference.TryParse($"{mirror.Registry}/any", out var name, out _) || name!.Domain != mirror.Registry
                || !ImageReference.IsRepository(mirror.Folder),
            "Mirrors", $"'{mirror.Registry}' is not a registry as images name it, such as docker.io or registry.example:5000");
        found.When(
            mirror.Address.Length > 0
                && !(Uri.TryCreate(mirror.Address, UriKind.Absolute, out var address) && address.Scheme is "https" or "http"
                && address is { AbsolutePath: "/", Query: "", Fragment: "", UserInfo: "" }),
            "Mirrors", $"'{mirror.Address}' is not an address such as https://mirror.example:5000");
    }

    public static IReadOnlyList<Problem> Check(RegistryToken token)
    {
        var found = new ProblemCollector();
        found.When(token.Name.Length > MaxTokenNameLength || token.Name.Any(char.IsControl), "Name",
            $"the name must have at most {MaxTokenNameLength} characters and be one line");
        var repository = token.Repositories.EndsWith("/*", StringComparison.Ordinal) ? token.Repositories[..^2] : token.Repositories;
        found.When(
            repository.Length > 0 && !ImageReference.IsRepository(repository), "Repositories",
            $"'{token.Repositories}' is neither a repository such as team/app nor a folder such as team/*");
        return found.Problems;
    }
}
