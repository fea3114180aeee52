using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Shared.Http.Json;

/// <summary>
/// The JSON of the Engine API's responses. Clients of Docker rely on members that the stored form of the model leaves out because they are
/// empty: <see cref="PropertyRules"/> says which. The stored form does not change.
/// </summary>
public static class ResponseJson
{
    /// <summary>By the version at which the rules change next, because each set of contracts takes memory.</summary>
    private static readonly ConcurrentDictionary<ApiVersion, JsonContext> Plain = new();

    /// <summary>The same for redacted responses. These contracts last as long as their mask.</summary>
    private static readonly ConditionalWeakTable<ValueMask, ConcurrentDictionary<ApiVersion, JsonContext>> Redacted = [];

    /// <param name="mask">Null unless the response is redacted.</param>
    internal static byte[] Write<T>(T value, ApiVersion version, ValueMask? mask = null) =>
        ModelJson.Context.Write(Contract(typeof(T), version, mask), value);

    /// <summary>The contract of a response for the caller's version and role.</summary>
    internal static JsonType<T> For<T>(HttpContext http, ApiVersion version) => new(
        ModelJson.Context,
        http.Features.Get<ApiUser>() is { IsViewing: true, Views: { } views }
            ? ModelJson.Contract(typeof(T), FindViewingContext(http, version, views))
            : Contract(typeof(T), version, FindMask(http)));

    /// <summary>Null unless the response is redacted.</summary>
    internal static ValueMask? FindMask(HttpContext http) =>
        IsRedacted(http) ? http.Features.Get<MaskFeature>()?.Current() ?? ValueMask.None : null;

    internal static bool IsRedacted(HttpContext http) =>
        http.Features.Get<ApiUser>()?.IsRedacted == true || http.Request.Headers.ContainsKey(ApiRequest.RedactHeader);

    internal static JsonContract Contract(Type type, ApiVersion version, ValueMask? mask = null)
    {
        var next = PropertyRules.Changes.FirstOrDefault(change => version.CompareTo(change) < 0);
        var known = mask is null ? Plain : Redacted.GetOrCreateValue(mask);
        return ModelJson.Contract(type, known.GetOrAdd(next, static (_, call) => CreateContext(call.version, call.mask), (version, mask)));
    }

    /// <summary>A viewer's contracts, which leave the deployer's own objects to the contracts that it has without grants to view.</summary>
    private static JsonContext FindViewingContext(HttpContext http, ApiVersion version, IViewGrants views)
    {
        var masks = http.Features.GetRequiredFeature<MaskFeature>();
        var mask = masks.Current();
        if (masks.Viewing is { } known && ReferenceEquals(known.Mask, mask))
            return known.Context;
        var ofOwn = http.Request.Headers.ContainsKey(ApiRequest.RedactHeader) ? masks.OfOwnObjects() : null;
        var context = CreateContext(version, mask, value => views.IsOwn(value) ? Contract(value.GetType(), version, ofOwn) : null);
        masks.Viewing = (mask, context);
        return context;
    }

    private static JsonContext CreateContext(ApiVersion version, ValueMask? mask, Func<object, JsonContract?>? redirect = null) =>
        new(ModelJson.Options, (owner, members) => Shape(owner, members, version, mask))
        {
            Rewrite = mask is { IsEmpty: false } ? mask.Hide : null,
            Redirect = mask is { DependsOnStack: true } ? value => redirect?.Invoke(value) ?? FindOfStack(value, version, mask) : redirect,
        };

    /// <summary>The contract that hides an object's values by the names of its own stack; null if the mask does that already.</summary>
    private static JsonContract? FindOfStack(object value, ApiVersion version, ValueMask mask)
    {
        var labels = value switch
        {
            Service service => service.Spec.Labels,
            ServiceSpec spec => spec.Labels,
            ServiceTask task => task.Spec.ContainerSpec?.Labels,
            ContainerInspect container => container.Config.Labels,
            ContainerSummary container => container.Labels,
            EventMessage message => message.Actor.Attributes,
            _ => null,
        };
        var own = mask.For(labels?.GetValueOrDefault(StackSpec.NamespaceLabel));
        return ReferenceEquals(own, mask) ? null : Contract(value.GetType(), version, own);
    }

    private static void Shape(Type type, List<JsonMember> members, ApiVersion version, ValueMask? mask)
    {
        var rules = PropertyRules.For(type, version);
        foreach (var member in members)
        {
            if (mask is not null)
                Redact(type, member, mask);
            if (rules.Nullable.Contains(member.Name))
                member.Omitted = Omitted.Null;
            else if (rules.Named.TryGetValue(member.Name, out var json))
                Apply(member, json);
            else if (rules.WritesAll && (!member.Type.IsValueType || member.Contract is NullableContract))
                Apply(member, Unset(member));
        }

        foreach (var (name, json) in rules.Named)
        {
            if (json is not null && !members.Exists(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
                members.Add(JsonMember.Constant(name, json));
        }
    }

    /// <summary>The context hides stored values in all strings but the words of a command and the keys of labels.</summary>
    private static void Redact(Type type, JsonMember member, ValueMask mask)
    {
        if (Confidential.Find(type, member) is { } hide)
            member.Replace((owner, value) => value is null ? null : hide(owner, value));
        if (mask.IsEmpty)
            return;
        if (member.Contract is StringOrListContract)
            member.Replace((_, value) => ((IReadOnlyList<string>?)value)?.Select(mask.Hide).ToList());
        else if (member.Type == typeof(IReadOnlyDictionary<string, string>))
            member.Replace((_, value) => value is IReadOnlyDictionary<string, string> map ? HideKeys(map, mask) : null);
    }

    private static Dictionary<string, string> HideKeys(IReadOnlyDictionary<string, string> map, ValueMask mask) => map
        .Select(entry => KeyValuePair.Create(mask.Hide(entry.Key), entry.Value)).DistinctBy(entry => entry.Key, StringComparer.Ordinal)
        .ToDictionary(StringComparer.Ordinal);

    /// <param name="json">The JSON that is written for no value; null: nothing.</param>
    private static void Apply(JsonMember member, string? json)
    {
        if (json is null)
        {
            member.Replace(static (_, value) => IsEmpty(value) ? null : value);
            member.Omitted = Omitted.Null;
            return;
        }

        // Read when it is needed: the member's type can contain its owner, whose members are being made.
        var unset = new Lazy<object?>(() => member.Contract.Parse(Encoding.UTF8.GetBytes(json)));
        var emptyIsValue = member.Is(MemberFacts.Nullable); // an empty entrypoint is not the same as none
        member.Replace((_, value) => value is not null && (emptyIsValue || value is string || !IsEmpty(value)) ? value : unset.Value);
        member.Omitted = Omitted.Nothing;
    }

    private static string Unset(JsonMember member) =>
        member.Type == typeof(string) ? "\"\"" : member.Contract is MapContract ? "{}" : member.Is(MemberFacts.Collection) ? "[]" : "null";

    private static bool IsEmpty(object? value) => value switch
    {
        null or "" or false or 0 or 0L => true,
        TimeSpan time => time == TimeSpan.Zero,
        string => false,
        ICollection items => items.Count == 0,
        IEnumerable items => !items.Cast<object?>().Any(),
        _ => false,
    };
}
