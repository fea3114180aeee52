using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary>The container that <c>run</c> or <c>create</c> asks for, and what the client itself does about it.</summary>
internal sealed record ContainerRequest
{
    public string? Name { get; init; }
    public string? Platform { get; init; }

    /// <summary><c>always</c>, <c>missing</c> or <c>never</c>.</summary>
    public required string Pull { get; init; }

    /// <summary>Do not show the progress of a pull.</summary>
    public bool Quiet { get; init; }

    /// <summary>The file that receives the container's id. It must not exist yet.</summary>
    public string? CidFile { get; init; }

    public required AttachedStreams Attached { get; init; }
    public required ContainerCreateRequest Body { get; init; }
}
