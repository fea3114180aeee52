namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The options for removing a container.</summary>
public readonly record struct ContainerRemoveOptions
{
    /// <summary>Kills the container if it is running.</summary>
    public bool Force { get; init; }

    /// <summary>Also removes its anonymous volumes, except those that another container uses.</summary>
    public bool Volumes { get; init; }
}
