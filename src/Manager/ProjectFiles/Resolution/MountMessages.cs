using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.ProjectFiles.Resolution;

/// <summary>What a plan for the mounts has to tell the user. Each plan collects its own, and returns them with its result.</summary>
internal sealed class MountMessages
{
    /// <summary>Each says what a path or a service has become.</summary>
    internal List<string> Lines { get; init; } = [];

    internal List<string> Warnings { get; init; } = [];

    /// <summary>Each refuses the deploy.</summary>
    internal List<string> Problems { get; init; } = [];

    internal static MountMessages Join(params IReadOnlyList<MountMessages> parts) => new()
    {
        Lines = [.. parts.SelectMany(part => part.Lines)],
        Warnings = [.. parts.SelectMany(part => part.Warnings)],
        Problems = [.. parts.SelectMany(part => part.Problems)],
    };
}

/// <summary>A stack's services with the mounts or placement groups that a plan has given them.</summary>
internal sealed record PlannedServices(List<ServiceSpec> Services, MountMessages Messages);
