using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Http;

/// <summary>The stored values that a call's response hides if it is redacted.</summary>
/// <param name="find">See <see cref="ApiRouter.Mask"/>.</param>
internal sealed class MaskFeature(Func<UserSpec?, ValueMask> find, ApiUser? user)
{
    /// <summary>The contracts of a call that views other stacks, with the mask for which they were made.</summary>
    internal (ValueMask Mask, JsonContext Context)? Viewing { get; set; }

    /// <summary>The one stack that the response is about, if its handler has named it.</summary>
    internal string? Stack { get; set; }

    /// <summary>Asked for each message, because a stream outlasts a change of the values. A viewed stack gets a viewer's mask.</summary>
    internal ValueMask Current() => user is { IsViewing: true } ? find(null).For(Stack) : OfOwnObjects();

    internal ValueMask OfOwnObjects() => find(user?.Spec).For(Stack);
}
