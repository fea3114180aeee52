namespace Orchestrator.Worker.Engine.Containers.Usage;

/// <summary>The names under which the metrics report a service.</summary>
/// <param name="Stack">Empty if the service has none.</param>
public readonly record struct MeasuredService(string Stack, string Name);
