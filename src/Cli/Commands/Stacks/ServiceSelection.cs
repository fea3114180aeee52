using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The services of a file that a deploy sends. The mounts are still planned for all of them, because they share volumes.</summary>
/// <param name="skipped">The keys of the others.</param>
internal sealed class ServiceSelection(ComposeFile file, string stack, IReadOnlyList<string> skipped)
{
    internal IReadOnlyList<ComposeService> Skipped { get; } = [.. file.Services.Where(service => skipped.Contains(service.Name))];

    internal IReadOnlyList<ComposeService> Chosen { get; } = [.. file.Services.Where(service => !skipped.Contains(service.Name))];

    private IEnumerable<string> SkippedNames => Skipped.Select(service => StackConversion.NameOf(service, stack));

    /// <summary>New code never comes without its migration.</summary>
    /// <param name="names">Keys of the file, or full names. Empty: all services.</param>
    /// <exception cref="CommandException">The file has no such service.</exception>
    internal static ServiceSelection Choose(ComposeFile file, string stack, IReadOnlyList<string> names)
    {
        if (names.Count == 0)
            return new(file, stack, []);
        var chosen = names.Select(name => Find(file, stack, name)).ToList();
        for (var i = 0; i < chosen.Count; i++)
            chosen.AddRange([.. file.Services.Where(job => !chosen.Exists(known => known.Name == job.Name) && Needs(chosen[i], job))]);
        var keys = file.Services.Select(service => service.Name);
        return new(file, stack, [.. keys.Except(chosen.Select(service => service.Name), StringComparer.Ordinal)]);
    }

    /// <summary>The file does not say which services need a migration, so the user learns of each that is left out.</summary>
    internal IEnumerable<string> ListWarnings() => Skipped.Where(job => job.RunsBeforeDeploy)
        .Select(job => $"WARNING: the migration {job.Name} is skipped: add \"--only {job.Name}\" if this release needs it");

    /// <summary>The manager must not take the other services for ones that have left the file.</summary>
    internal List<(string Name, string? Value)> ListQuery() =>
    [
        .. SkippedNames.Select(name => ("skipped", (string?)name)),
        .. file.Disabled.Select(key => ("disabled", (string?)$"{stack}_{key}")),
    ];

    /// <summary>New data of a secret or a config updates all its users, so only those of the chosen services are sent.</summary>
    internal StackSpec Apply(StackSpec spec)
    {
        if (skipped.Count == 0)
            return spec;
        var services = spec.Services.ExceptBy(SkippedNames, service => service.Name, StringComparer.Ordinal).ToList();
        var configs = services.SelectMany(service => service.TaskTemplate.ContainerSpec!.Configs, (_, use) => use.ConfigName)
            .Concat(services.SelectMany(service => service.Orch?.Routes ?? [], (_, route) => route.ErrorPage).OfType<string>());
        var paths = spec.Paths ?? new();
        var ofVolumes = paths.Sources.SelectMany(source => source.Settings).Concat(paths.VolumeDefaults)
            .Where(setting => VolumeLabels.NamesSecret(setting.Key)).Select(setting => setting.Value);
        var secrets = services.SelectMany(ListSecrets).Concat(ofVolumes);
        return spec with
        {
            Services = services,
            Paths = paths with { Skipped = [.. spec.Services.IntersectBy(SkippedNames, service => service.Name, StringComparer.Ordinal)] },
            Secrets = [.. spec.Secrets.IntersectBy(secrets, secret => secret.Name, StringComparer.Ordinal)],
            Configs = [.. spec.Configs.IntersectBy(configs, config => config.Name, StringComparer.Ordinal)],
        };
    }

    private static ComposeService Find(ComposeFile file, string stack, string name) =>
        file.Services.FirstOrDefault(service => service.Name == name)
        ?? file.Services.FirstOrDefault(service => StackConversion.NameOf(service, stack) == name)
        ?? throw new CommandException(
            $"--only: the file has no service '{name}': choose from {string.Join(", ", file.Services.Select(service => service.Name))}");

    /// <summary>A database or a cache is no part of the application, and may be deployed to be filled from a dump.</summary>
    private static bool Needs(ComposeService service, ComposeService job)
    {
        if (service.DependsOn.Any(need => need.Service == job.Name
            && (job.RunsBeforeDeploy || need.Condition == DependencyCondition.Completed)))
            return true;
        if (!job.RunsBeforeDeploy || job.DependsOn.Any(need => need.Service == service.Name))
            return false;
        var onlyServes = service.Ports.Count > 0 && !DataServices.MayWrite(service.Container.Mounts);
        return onlyServes || service.Image == job.Image
            || service is { Build: not null } or { Routes.Count: > 0 } or { DependsOn.Count: > 0 };
    }

    private static IEnumerable<string> ListSecrets(ServiceSpec service) =>
    [
        .. service.TaskTemplate.ContainerSpec!.Secrets.Select(use => use.SecretName),
        .. (service.Orch?.Routes ?? []).SelectMany(RouteText.Secrets).Select(use => use.Value),
        .. from setting in VolumeMounts.All(service.TaskTemplate).SelectMany(VolumeMounts.Settings)
           where VolumeLabels.NamesSecret(setting.Key)
           select setting.Value,
    ];
}
