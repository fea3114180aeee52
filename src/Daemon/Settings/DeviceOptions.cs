using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Containers.Cdi;

namespace Orchestrator.Daemon.Settings;

/// <summary>The settings for the node's generic resources and its CDI files.</summary>
public sealed record DeviceOptions
{
    private const string ResourceFlag = "--node-generic-resource", DirectoryFlag = "--cdi-spec-dir";

    private IReadOnlyList<string> ResourceTexts { get; init; } = [];

    private IReadOnlyList<string> Directories { get; init; } = CdiRegistry.DefaultDirectories;

    private bool HasCdi { get; init; } = true;

    internal IReadOnlyList<string> CdiDirectories => HasCdi ? Directories : [];

    internal static IEnumerable<DaemonSetting> Settings =>
    [
        new(ResourceFlag, "node-generic-resources", SettingKind.List, "Advertise a user-defined resource (KIND=NUMBER or KIND=NAME)",
            (o, v) => o with { Devices = o.Devices with { ResourceTexts = v } }) { HelpName = "list", IsLive = true },
        new(DirectoryFlag, "cdi-spec-dirs", SettingKind.List,
            $"Directories of CDI files (default {string.Join(" and ", CdiRegistry.DefaultDirectories)})",
            (o, v) => o with { Devices = o.Devices with { Directories = [.. v.Where(path => path.Length > 0)] } }) { HelpName = "list" },
        new("--cdi", "features.cdi", SettingKind.Switch, "Offer the devices of CDI files to containers (default true)",
            (o, v) => o with { Devices = o.Devices with { HasCdi = v[0] == "true" } }) { IsLenient = true },
    ];

    /// <summary>A kind with one number has that many units; several numbers are names, as in gpu=0 and gpu=1.</summary>
    internal IReadOnlyList<GenericResource> Resources =>
    [
        .. ResourceTexts.Select(GenericResourceText.Parse).OfType<GenericResource>().GroupBy(one => one.Kind, StringComparer.Ordinal)
            .SelectMany(kind => kind.Select(one => kind.Count() > 1 ? GenericResourceText.Named(kind.Key, one.ValueText) : one)),
    ];

    internal IEnumerable<Problem> Check() =>
    [
        .. ResourceTexts.Where(text => GenericResourceText.Parse(text) is null).Select(text => $"'{text}' is not KIND=NUMBER or KIND=NAME")
            .Concat(GenericResourceValidation.Problems(Resources))
            .Concat(Resources.Where(one => CdiName.IsKind(one.Kind))
                .Select(one => $"'{one.Kind}' is a kind of CDI devices, which the node finds in its CDI files"))
            .Select(problem => new Problem(ResourceFlag, problem)),
        .. CdiDirectories.Where(path => !Path.IsPathRooted(path))
            .Select(path => new Problem(DirectoryFlag, $"'{path}' must be an absolute path")),
    ];
}
