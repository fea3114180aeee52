using Orchestrator.Shared.Masking;

namespace Orchestrator.Shared.Http;

/// <summary>The stored values that a call's response hides if it is redacted.</summary>
/// <param name="Current">Asked for each message, because a stream outlasts a change of the values.</param>
internal sealed record MaskFeature(Func<ValueMask> Current);
