using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose;

/// <summary>The dialect with which a deploy reads its file.</summary>
/// <param name="IsNewlyDetected">This deploy has chosen it from the file's keys. Only a message depends on that.</param>
internal sealed record DialectChoice(Dialect Value, bool IsNewlyDetected = false);
