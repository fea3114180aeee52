using System.Reflection;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Unit.Architecture;
using Orchestrator.Tests.Unit.Records;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>Writers leave out null and empty collections, and a reader then takes the initialiser. Both must mean the same.</summary>
public sealed class OmittedMemberTests
{
    private static readonly JsonContext Omitting = new(JsonOptions.OmitNull | JsonOptions.OmitEmpty);

    [Fact]
    public void No_initialiser_of_the_product_changes_a_value_that_writers_leave_out()
    {
        var contracts = (
            from type in OwnTypes.All
            where type.Namespace == "GeneratedJson"
            from factory in type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            select factory.Invoke(null, [Omitting])).OfType<ObjectContract>().Distinct().ToList();

        Assert.InRange(contracts.Count, 500, int.MaxValue);
        Assert.Empty(contracts.SelectMany(ChangedMembers));
    }

    [Fact]
    public void Such_an_initialiser_is_found() =>
        Assert.Equal(["Pen.Ink"], ChangedMembers((ObjectContract)PenJson.PenWith(JsonOptions.OmitNull).Contract));

    private static IEnumerable<string> ChangedMembers(ObjectContract contract) =>
        from member in contract.Members
        where !member.Is(MemberFacts.Required | MemberFacts.Parameter | MemberFacts.ReadOnly)
        from omitted in OmittedValues(member)
        where RecordEquality.Difference(member.GetValue(Create(contract)), ValueAfterSetting(contract, member, omitted)) is not null
        select $"{contract.Type.Name}.{member.Name}";

    private static IEnumerable<object?> OmittedValues(JsonMember member)
    {
        if (member.Omitted == Omitted.Zero)
            yield return member.Contract.Zero;
        else if (member.Is(MemberFacts.Nullable))
            yield return null;
        else if (member is { Omitted: Omitted.Empty, Contract: ListContract })
            yield return member.Contract.Parse("[]"u8);
        else if (member is { Omitted: Omitted.Empty, Contract: MapContract })
            yield return member.Contract.Parse("{}"u8);
    }

    private static object? ValueAfterSetting(ObjectContract contract, JsonMember member, object? value)
    {
        var owner = Create(contract);
        contract.Type.GetProperties().First(property => NameOf(property) == member.Name).SetValue(owner, value);
        return member.GetValue(owner);
    }

    private static string NameOf(PropertyInfo property) =>
        property.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? property.Name;

    private static object Create(ObjectContract contract)
    {
        var constructor = contract.Type.GetConstructors().MinBy(candidate => candidate.GetParameters().Length);
        return constructor?.Invoke(new object?[constructor.GetParameters().Length]) ?? Activator.CreateInstance(contract.Type)!;
    }
}
