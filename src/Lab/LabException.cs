namespace Orchestrator.Lab;

/// <summary>A lab cannot do what the user asked. The message is written for the user.</summary>
public sealed class LabException(string message, Exception? inner = null) : Exception(message, inner)
{
    public int ExitCode { get; init; } = 1;
}
