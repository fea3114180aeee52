namespace Orchestrator.Shared.Http;

/// <summary>The answers of the cluster's state about a deployer with grants to view other stacks.</summary>
public interface IViewGrants
{
    /// <summary>Null if there is no service with this id, or if it has no stack.</summary>
    string? FindStackOfService(string id);

    /// <summary>Whether the deployer gets this part of a response without those grants too, so that they must not redact it.</summary>
    bool IsOwn(object value);

    /// <summary>The refusal for an object of a stack that the deployer only views; null for any other.</summary>
    /// <param name="kind">The part of the route's path before the reference, such as <c>services</c>.</param>
    string? RefuseChange(string kind, string reference);
}
