namespace Orchestrator.Shared.Model.Json;

/// <summary>A record in which an empty collection means something else than an absent one, so that its JSON has to contain it.</summary>
internal interface IWritesEmpty
{
    /// <param name="collection">The value of one of the record's properties.</param>
    bool WritesEmpty(object collection);
}
