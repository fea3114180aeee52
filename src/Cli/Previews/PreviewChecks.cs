using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Previews;
using Orchestrator.Shared.ProjectFiles;

namespace Orchestrator.Cli.Previews;

/// <summary>Checks a planned preview with the managers' own rules, and reports each problem at its location in the file.</summary>
internal static class PreviewChecks
{
    internal static void Check(ComposeFile production, ComposeFile file, ComposeInputs inputs, ProblemList problems)
    {
        var stack = inputs.Deployed!.Name;
        foreach (var (_, path) in file.Paths.Where(one => one.Value.Place is not null && inputs.IsWithheld(one.Key)))
            problems.Add(path.At, $"a preview cannot mount {path.Place}, which Git does not track: it may have production's values");
        file = SpecChecks.WithDeclared(file with { Services = [.. file.Services.Select(WithoutVolumePaths)] });
        var locations = new SpecLocator(file, stack);
        var (names, spec) = (new PreviewNames(stack), StackConversion.Convert(file, stack, prune: false));
        var addresses = new PreviewAddressPlan(names, production);
        foreach (var problem in new PreviewRules(names).Check(spec).Concat(addresses.Check(spec)))
        {
            var location = locations.Find(problem);
            problems.Add(location?.At ?? file.Source.At, $"{location?.Subject ?? problem.Where}: {problem.Message}");
        }

        foreach (var service in file.Services)
        {
            foreach (var problem in addresses.CheckBuild(service))
                problems.Add(service.Build!.At, $"services.{service.Name}.build.args: {problem.Message}");
        }

        // The manager makes volumes of these paths before it checks them.
        ComposeService WithoutVolumePaths(ComposeService service) =>
            service with { Container = service.Container with { Mounts = [.. service.Container.Mounts.Where(StaysAsItIs)] } };

        bool StaysAsItIs(Mount mount) => mount.Type != "bind" || NodePaths.IsEngineSocket(mount.Source)
            || file.Paths.GetValueOrDefault(mount.Source ?? "") is not { AsksForVolume: true };
    }
}
