using System.Text.Json.Nodes;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Survey;

/// <summary>The ways in which a row is run, in the order of the run.</summary>
internal enum Via
{
    Orch,
    Laptop,
    Docker,
    Dashboard,
    Peer,
}

/// <summary>The rows that share one input. Every script is for sh, and runs in an empty folder of the scene.</summary>
/// <param name="Input">Describes the input's size.</param>
internal sealed record Scene(string Input, IReadOnlyList<SurveyRow> Rows)
{
    /// <summary>Gets the folder, and writes the input's files.</summary>
    internal Func<string, Task> Arrange { get; init; } = _ => Task.CompletedTask;

    /// <summary>The state that leaves nothing to the next scene.</summary>
    internal required SceneState Cleared { get; init; }
}

/// <summary>A state of a scene, with the scripts that lead to it from every other state.</summary>
internal sealed record SceneState(string Orch, string Peer = "")
{
    /// <summary>Judges the tasks that run. The time of a change lasts until it is true, because not every interface waits.</summary>
    internal Func<IReadOnlyList<JsonNode>, bool> IsReached { get; init; } = _ => true;
}

/// <summary>One thing that a user does. <paramref name="Command"/> runs on a manager, and on the laptop.</summary>
internal sealed record SurveyRow(string Name, SceneState From, string Command)
{
    /// <summary>Null: the row only reads.</summary>
    internal SceneState? To { get; init; }

    /// <summary>A text that every command has to print, so that no empty result is timed.</summary>
    internal string Prints { get; init; } = "";

    /// <summary>A number in the cluster that has risen when the change has ended.</summary>
    internal Func<EngineDriver, Task<ulong>>? Counter { get; init; }

    /// <summary>The laptop leaves the row out.</summary>
    internal bool IsLocal { get; init; }

    /// <summary>The same with the docker CLI, on orch's cluster.</summary>
    internal string? Docker { get; init; }

    /// <summary>The same in the dashboard, as steps of <c>page.js</c>.</summary>
    internal string[]? Page { get; init; }

    internal PeerCommand? Peer { get; init; }

    internal bool Has(Via via) => via switch
    {
        Via.Laptop => !IsLocal,
        Via.Docker => Docker is not null,
        Via.Dashboard => Page is not null,
        Via.Peer => Peer is not null,
        _ => true,
    };
}

/// <summary>The same work by another program. Rows of one scene with an equal command share its measurement.</summary>
internal sealed record PeerCommand(string Name, string Script)
{
    /// <summary>The command returns before Swarm's tasks have reached the row's state.</summary>
    internal bool IsDetached { get; init; }

    /// <summary>The command is timed from the laptop too.</summary>
    internal bool IsRemote { get; init; }

    internal static PeerCommand Docker(string script) => new("Docker", script) { IsRemote = true };

    internal static PeerCommand Swarm(string script) => new("Swarm", script) { IsDetached = true };

    internal static PeerCommand Compose(string script) => new("Compose", script);

    internal static PeerCommand Restic(string script) => new("restic", script);
}
