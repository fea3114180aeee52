namespace Orchestrator.Shared.Compose;

/// <summary>The constant label of every service that has a <see cref="Dialect"/>. No rule of this release reads it.</summary>
/// <remarks>
/// The managers and clients of 0.15.0 take a service with a dialect and without this label for one of 0.14.0. They then run its completed
/// seed again at every deploy, which may delete data.
/// </remarks>
public static class ReleaseLabel
{
    public const string Name = "orch.release";

    public const string Value = "0.15";
}
