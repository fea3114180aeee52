using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>Checks the spec of a stack file with the manager's own rules, and reports each problem at its location in the file.</summary>
internal static class SpecChecks
{
    /// <summary>A placeholder for the stack's name, which may not be known yet. The manager checks the names that contain it.</summary>
    private const string Stack = "stack";

    internal static void Check(ComposeFile file, ProblemList problems)
    {
        var sound = WithDeclared(file);
        var spec = StackConversion.Convert(sound, Stack, prune: false);
        var locations = new SpecLocator(sound, Stack);
        List<(SpecLocation Location, string Message)> found = [];
        foreach (var problem in Problems(spec).Take(ProblemList.MaxProblems + 1))
        {
            if (locations.Find(problem) is not { } location
                || (location.Entry is null && problem.Where.EndsWith(".Name", StringComparison.Ordinal)))
                continue;
            // The parser already reported a problem in the same value. What is missing because of it is not another problem.
            if (!(location.Entry is { } entry ? problems.Has(entry.At) || problems.Has(entry.Value) : problems.Has(location.At)))
                found.Add((location, problem.Message));
        }

        foreach (var (location, message) in found)
            problems.Add(location.At, $"{location.Subject}: {message}");
    }

    private static IEnumerable<Problem> Problems(StackSpec spec) =>
        spec.Services.SelectMany(s => Below("services", s.Name, ServiceSpecValidation.Check(s)))
            .Concat(spec.Networks.SelectMany(n => Below("networks", n.Name, NetworkValidation.Check(n))))
            .Concat(spec.ClusterVolumes.SelectMany(v => Below("volumes", v.Name, ClusterVolumeValidation.Check(v))))
            .Concat(spec.Secrets.SelectMany(s => Below("secrets", s.Name, PayloadValidation.Check(s, dataNeeded: false))))
            .Concat(spec.Configs.SelectMany(c => Below("configs", c.Name, PayloadValidation.Check(c, dataNeeded: false))));

    private static IEnumerable<Problem> Below(string section, string name, IEnumerable<Problem> problems) =>
        problems.Select(p => p with { Where = $"{section}.{name}.{p.Where}" });

    /// <summary>The file without uses of networks, secrets and configs that it does not declare. Those are already reported.</summary>
    internal static ComposeFile WithDeclared(ComposeFile file)
    {
        var networks = file.Networks.Select(n => n.Key).Append("default").ToHashSet(StringComparer.Ordinal);
        var secrets = file.Secrets.Select(s => s.Key).ToHashSet(StringComparer.Ordinal);
        var configs = file.Configs.Select(c => c.Key).ToHashSet(StringComparer.Ordinal);
        return file with
        {
            Services = [.. file.Services.Select(service => service with
            {
                Networks = [.. service.Networks.Where(n => networks.Contains(n.Network))],
                Secrets = [.. service.Secrets.Where(s => secrets.Contains(s.Source))],
                Configs = [.. service.Configs.Where(c => configs.Contains(c.Source))],
            })],
        };
    }
}
