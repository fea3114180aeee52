using System.Text.Json;

namespace Orchestrator.Tests.Bench.Scale;

/// <summary>The figures of one size. A file of results has one on each line, as JSON.</summary>
/// <param name="Seconds">The time to place all these tasks, from the empty cluster on.</param>
/// <param name="Megabytes">The leader's resident memory, less that in the empty cluster.</param>
internal sealed record ScalePoint(string Release, int Agents, int Tasks, double Seconds, double Megabytes, double OneReplicaMilliseconds)
{
    internal static Task SaveAsync(string file, IEnumerable<ScalePoint> points) =>
        File.WriteAllLinesAsync(file, points.Select(point => JsonSerializer.Serialize(point)));

    internal static IEnumerable<ScalePoint> Load(string file) => File.ReadLines(file).Select(line =>
        JsonSerializer.Deserialize<ScalePoint>(line) ?? throw new InvalidDataException($"{file} has a line without figures"));
}
