using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Bench.Survey.Scenes;

/// <summary>Conditions for <see cref="SceneState.IsReached"/>.</summary>
internal static class RunningTasks
{
    internal static Func<IReadOnlyList<JsonNode>, bool> None => Are(0);

    internal static Func<IReadOnlyList<JsonNode>, bool> Are(int count) => tasks => tasks.Count == count;

    /// <summary>Each task has the variable <c>VERSION</c> with that value.</summary>
    internal static Func<IReadOnlyList<JsonNode>, bool> Are(int count, int version) => tasks => tasks.Count == count
        && tasks.All(task => task["Spec"]!["ContainerSpec"]!["Env"]!.AsArray().Any(pair => (string?)pair == $"VERSION={version}"));

    internal static Func<IReadOnlyList<JsonNode>, bool> ShareOneNode(int count) =>
        tasks => tasks.Count == count && tasks.DistinctBy(task => (string?)task["NodeID"]).Count() == 1;
}
