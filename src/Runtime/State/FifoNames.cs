namespace Orchestrator.Runtime.State;

/// <summary>The FIFOs of a container's standard streams, in the directory of its state files. Launch steps use the same names.</summary>
public static class FifoNames
{
    public const string Stdin = "stdin";
    public const string Stdout = "stdout";
    public const string Stderr = "stderr";
}
