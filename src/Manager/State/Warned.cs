namespace Orchestrator.Manager.State;

/// <summary>The result of a plan, with what the user has to be told about it.</summary>
internal readonly record struct Warned<T>(T Value, IReadOnlyList<string> Warnings);
