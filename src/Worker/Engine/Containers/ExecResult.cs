namespace Orchestrator.Worker.Engine.Containers;

/// <summary>The exit code and output of a program that ran in a container.</summary>
/// <param name="ExitCode">126 and 127 when it could not be started.</param>
/// <param name="Output">The end of its output, or the reason why it could not be started.</param>
public sealed record ExecResult(int ExitCode, string Output);
