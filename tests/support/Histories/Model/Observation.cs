namespace Orchestrator.Tests.Histories.Model;

/// <summary>The variable <c>RELEASE</c>, the files and the read-only mounts that a service's container sees.</summary>
internal sealed record Observation(string Service, int Release, IReadOnlyDictionary<string, string> Files, IReadOnlyList<string> ReadOnly);

/// <summary>A broken invariant.</summary>
/// <param name="Symptom">The invariant's letter and its subject, such as <c>A:uploads</c>. Shrinking keeps it.</param>
internal sealed record Violation(string Symptom, string Detail);
